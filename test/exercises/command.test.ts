// The command's handling of bad input, and the grades of programs that are neither a starter nor a solution.
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { programText } from "@azimuth/cli/exercises/exercise-files.ts";
import { exerciseCatalog, exerciseNames } from "@azimuth/harness/exercise-catalog.ts";
import { root, sourceFiles } from "../../scripts/source-files.ts";
import { studentFolder } from "./exercise-command.ts";

/** Returns a program that gives one reply to every request, with Windows line ends, and makes no call. */
const replying = (reply: string): readonly string[] => [process.execPath, "--eval",
  `process.stdout.write("ready\\r\\n"); process.stdin.on("data", () => process.stdout.write("reply ${reply}\\r\\n"));`];

test("each task links to its lesson, which the lab has", () => {
  const lessons = sourceFiles().map(({ path }) => /^packages\/lab\/lessons\/\d+-(.*)\.yaml$/.exec(path)?.[1]);
  for (const name of exerciseNames) {
    const { lesson } = exerciseCatalog[name];
    assert.ok(lessons.includes(lesson), lesson);
    assert.ok(readFileSync(join(root, "exercises", "tasks", `${name}.md`), "utf8").includes(`#lesson=${lesson})`), name);
  }
});

test("new overwrites nothing, and bad input gets a sentence that names the cause", async (context) => {
  const { folder, exercise } = studentFolder(context);
  assert.equal((await exercise("new", "lease", "--language", "other")).code, 0);
  assert.match(readFileSync(join(folder, "lease", "TASK.md"), "utf8"), /^# Lease with fencing[^]*\n## The protocol\n/);
  assert.match((await exercise("new", "lease")).output, /TASK\.md already exists, so nothing was written/);
  assert.ok(!existsSync(join(folder, "lease", "main.py")));
  assert.match((await exercise("new", "leas")).output, /There is no exercise leas; the exercises are bulk-import, /);
  const { code, output } = await exercise("check", "lease");
  assert.equal(code, 2);
  assert.match(output, /has neither main\.py nor main\.mjs/);
  assert.match((await exercise("check", "seat")).output, /There is no folder seat here\. .*exercise new seat/);
  const missing = await exercise("check", "lease", "--", "no-such-program");
  assert.equal(missing.code, 2);
  assert.match(missing.output, /`no-such-program` could not be started: .*not found/);
});

test("a program that does nothing, always fails or only claims success does not pass", async (context) => {
  const { folder, exercise } = studentFolder(context);
  for (const [command, reason] of [
    [[process.execPath, "--eval", ""], /exited with code 0 before it printed "ready"/],
    [replying("error"), /replied with an error, although no fault made a call fail/],
    [replying("paid"), /The balances are \d+ and \d+\. After one payment/],
  ] as const) {
    const { code, output } = await exercise("check", "payment", "--junit", "grade.xml", "--", ...command);
    assert.equal(code, 1, output);
    assert.match(output, reason);
    assert.match(readFileSync(join(folder, "grade.xml"), "utf8"), /tests="5" failures="5" skipped="0"/);
  }
});

test("a payment that relies on its ClientRequestToken fails, and --all grades the other scenarios", async (context) => {
  const { folder, exercise } = studentFolder(context);
  await exercise("new", "payment", "--language", "javascript");
  const program = programText("payment", "javascript", "solution")
    .replace('ConditionExpression: "attribute_not_exists(id)",', "")
    .replace("{ TransactItems:", "{ ClientRequestToken: payment, TransactItems:");
  writeFileSync(join(folder, "payment", "main.mjs"), program);
  const { code, output } = await exercise("check", "payment", "--all");
  assert.equal(code, 1, output);
  assert.match(output, /^FAILED +A payment moves the money once\n\n.*\n +Faults: lost-responses\n/m);
  assert.match(output, /^passed +Concurrent payments/m);
});

/** Each of these bugs survives the faults that break the starter. */
const wrongSolutions = [
  ["lease", "a renewal that keeps its token", /^FAILED +Of a holder that asks again and another that takes over/m, `
    import { DynamoDB } from "@aws-sdk/client-dynamodb";
    import { serve } from "./worker.mjs";
    const db = new DynamoDB();
    async function acquire(job, holder, now) {
      const { Item: old } = await db.getItem({ TableName: "Leases", Key: { id: { S: job } }, ConsistentRead: true });
      const isOwn = old?.holder.S === holder;
      if (old && !isOwn && Number(old.expires.N) > Number(now)) return "busy";
      const fence = { N: String(Number(old?.fence.N ?? 0) + (isOwn ? 0 : 1)) };
      return db.putItem({
        TableName: "Leases", Item: { id: { S: job }, holder: { S: holder }, fence, expires: { N: String(Number(now) + 30) } },
        ConditionExpression: "attribute_not_exists(id) OR fence = :seen", ExpressionAttributeValues: { ":seen": old?.fence ?? { N: "0" } },
      }).then(() => "token " + fence.N, (error) => {
        if (error.name === "ConditionalCheckFailedException") return acquire(job, holder, now);
        throw error;
      });
    }
    await serve({ acquire });`],
  ["paged-report", "a consistent read of the first page only", /^FAILED +A report of several pages/m,
    programText("paged-report", "javascript", "solution")
      .replace("ConsistentRead: true", "get ConsistentRead() { return this.ExclusiveStartKey === undefined; }")],
  ["stream-consumer", "a consumer of the first shard only", /^FAILED +Each sale is counted once\n\n.*\n +Faults: none/m,
    programText("stream-consumer", "javascript", "solution").replace("?.Shards ??", "?.Shards.slice(0, 1) ??")],
] as const;

for (const [name, bug, failure, program] of wrongSolutions) {
  test(`${name}: ${bug} fails`, async (context) => {
    const { folder, exercise } = studentFolder(context);
    await exercise("new", name, "--language", "javascript");
    writeFileSync(join(folder, name, "main.mjs"), program);
    const { code, output } = await exercise("check", name);
    assert.equal(code, 1, output);
    assert.match(output, failure);
  });
}
