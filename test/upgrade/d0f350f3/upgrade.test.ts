// The data, the commands, the drills with a service and the reports of d0f350f3 work with this version. record.ts made
// recording.tar.br with it. packages/lab/test/earlier-challenges.test.ts has its hand-in file.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { brotliDecompressSync } from "node:zlib";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
import { root } from "../../../scripts/source-files.ts";
import { tryFor } from "../../try-for.ts";
import { Checkout } from "../a6441abb/checkout.ts";
import { missingFacts, type Observations } from "../a6441abb/interface.ts";
import { addProject, observe, readReport, startFlags } from "./interface.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-upgrade-"));
execFileSync("tar", ["x", "-C", folder], { input: brotliDecompressSync(readFileSync(join(import.meta.dirname, "recording.tar.br"))) });
const { at, backup, observations } = JSON.parse(readFileSync(join(folder, "recorded.json"), "utf8"));
const checkout = new Checkout(root, folder, "data");
addProject(checkout);
after(() => rmSync(folder, { recursive: true, force: true }));

test("a cluster of d0f350f3 starts after a power cut", { timeout: 400_000 }, async (t) => {
  // The cluster and the commands run a minute after the recording, so that the result does not depend on today's date.
  const systemClockOffset = at + 60_000 - Date.now();
  process.env.NODE_OPTIONS = `--import=${import.meta.resolve("../a6441abb/earlier-clock.mjs")}`;
  process.env.CLOCK_OFFSET_MS = String(systemClockOffset);
  t.after(() => checkout.stop());
  const db = new DynamoDB({ ...checkout.start(startFlags), systemClockOffset });
  const expectItems = (TableName: string, ids: readonly string[]) => tryFor(60_000, async () =>
    assert.deepEqual((await db.scan({ TableName, ConsistentRead: true })).Items?.map(({ id }) => id?.S).toSorted(), ids));

  await t.test("its table is whole, and its backup can be restored", async () => {
    await expectItems("Kept", ["a", "b"]);
    await db.restoreTableFromBackup({ TargetTableName: "Restored", BackupArn: backup });
    await expectItems("Restored", ["a"]);
  });

  await t.test("the commands, routes, metrics and the report of a drill have their exit codes and members", async () => {
    const observed = await observe(checkout);
    const missing = Object.entries(observations as Observations)
      .flatMap(([name, facts]) => missingFacts(facts, observed[name] ?? []).map((fact) => `${name}: ${fact}`));
    assert.deepEqual(missing, [], readReport(checkout, "reports/service.json").why ?? undefined);
  });

  await t.test("the drill file has the service, the steps and the assertions that it had", () => {
    const [earlier, current] = ["earlier.json", "reports/service.json"].map((path) => readReport(checkout, path).drill);
    assert.partialDeepStrictEqual(current, { service: earlier.service, steps: earlier.steps, assertions: earlier.assertions });
  });
});
