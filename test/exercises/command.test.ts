// The command's handling of bad input, its exit codes and its reports.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { programText } from "@azimuth/cli/exercises/exercise-files.ts";
import { exerciseCatalog, exerciseNames } from "@azimuth/harness/exercise-catalog.ts";
import { root, sourceFiles } from "../../scripts/source-files.ts";
import { studentFolder } from "./exercise-command.ts";

test("each task links to its lesson, which the lab has", () => {
  const lessons = sourceFiles().map(({ path }) => /^tools\/lab\/lessons\/\d+-(.*)\.yaml$/.exec(path)?.[1]);
  for (const name of exerciseNames) {
    const { lesson } = exerciseCatalog[name];
    assert.ok(lessons.includes(lesson), lesson);
    assert.ok(
      readFileSync(join(root, "exercises", "tasks", `${name}.md`), "utf8").includes(`#lesson=${lesson})`),
      name,
    );
  }
});

test("new overwrites nothing, and bad input gets a sentence that names the cause", async (context) => {
  const { folder, exercise } = studentFolder(context);
  assert.equal((await exercise("new", "lease", "--language", "other")).code, 0);
  assert.match(readFileSync(join(folder, "lease", "TASK.md"), "utf8"), /^# Lease with fencing[^]*\n## The protocol\n/);
  assert.match(
    (await exercise("new", "lease")).output,
    /TASK\.md already exists: to begin again, rename the folder lease/,
  );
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

test("a program that does nothing fails, and the scenarios that were not played count as failed", async (context) => {
  const { folder, exercise } = studentFolder(context);
  const { code, output } = await exercise(
    "check",
    "payment",
    "--junit",
    "grade.xml",
    "--",
    process.execPath,
    "--eval",
    "",
  );
  assert.equal(code, 1, output);
  assert.match(output, /exited with code 0 before it printed "ready"/);
  assert.match(readFileSync(join(folder, "grade.xml"), "utf8"), /tests="6" failures="6" skipped="0"/);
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

test("a constant reply gets no credit for a scenario that expects it, also with --all", async (context) => {
  const { folder, exercise } = studentFolder(context);
  await exercise("new", "payment", "--language", "javascript");
  const program = programText("payment", "javascript", "solution").replace(
    /^(async function pay\(.*\{)$/m,
    '$1 return "declined";',
  );
  writeFileSync(join(folder, "payment", "main.mjs"), program);
  const { code, output } = await exercise("check", "payment", "--all");
  assert.equal(code, 1, output);
  assert.match(output, /^FAILED +A payment moves the money once\n\n.*declined[^]*: 0 of 6 scenarios passed/m);
});

const skip =
  spawnSync("python3", ["-c", "import boto3"], { stdio: "ignore" }).status !== 0 && "it needs python3 with boto3";

test("check finds a solution in Python, and its exit code and report say that it passed", { skip }, async (context) => {
  const { folder, exercise } = studentFolder(context);
  assert.equal((await exercise("new", "paged-report")).code, 0);
  writeFileSync(join(folder, "paged-report", "main.py"), programText("paged-report", "python", "solution"));
  const { code, output } = await exercise("check", "paged-report");
  assert.equal(code, 0, output);
  assert.match(readFileSync(join(folder, "exercise-reports", "paged-report.xml"), "utf8"), /failures="0" skipped="0"/);
});

test("a solution is in the language of the student's program, unless another is asked for", async (context) => {
  const { exercise } = studentFolder(context);
  const solution = async (...flags: string[]) => (await exercise("solution", "payment", ...flags)).output;
  const [python, javascript] = [
    programText("payment", "python", "solution"),
    programText("payment", "javascript", "solution"),
  ];
  assert.equal(await solution(), python);
  await exercise("new", "payment", "--language", "javascript");
  assert.deepEqual([await solution(), await solution("--language", "python")], [javascript, python]);
});
