// Runs the flaws of examples/shop with the drills that docs/guides/services.md names for them. test/drills/service.test.ts
// has the flaw write-behind.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { readHistoryFile } from "@azimuth/cli/drills/judge-history.ts";
import { root } from "../../scripts/source-files.ts";
import { folder, runToVerdict } from "./shop-folder.ts";

const shop = ["--service-from", "examples/shop/shop.yaml"];
const flaws = [
  ["no-spare-capacity", "zone-loses-power", shop, "queue"],
  ["stuck-breaker", "two-zones-gone", shop, "errors without failed calls"],
  ["deep-health-check", "examples/shop/database-outage.yaml", [], "no healthy instance"],
  ["retry-storm", "examples/shop/slow-database.yaml", [], "retry storm"],
] as const;

for (const [flaw, drill, flags, cause] of flaws) {
  test(`the flaw ${flaw} fails ${drill}, with the cause "${cause}"`, { timeout: 480_000 }, async () => {
    const { code, output, verdict } = await runToVerdict(drill, [...flags, "--env", `SHOP_FLAW=${flaw}`]);
    assert.equal(code, 1, output);
    assert.ok(verdict?.users?.causes.some((group) => group.cause === cause), output);
  });
}

// The drill's last assertion counts the damage in the tables themselves.
writeFileSync(join(folder, "count.mjs"), `import { writeFileSync } from "node:fs";
import { DynamoDB } from "@aws-sdk/client-dynamodb";
const scan = async (TableName) => (await new DynamoDB({}).scan({ TableName, ConsistentRead: true })).Items;
const twice = (items) => new Set(items.map(({ order }) => order.S).filter((id, at, all) => all.indexOf(id) !== at));
const outbox = (await scan("Outbox")).map(({ id }) => id.S);
writeFileSync("counts.json",
  JSON.stringify({ Charges: [...twice(await scan("Charges"))], Shipments: [...twice(await scan("Shipments"))], outbox }));`);
writeFileSync(join(folder, "many-faults.yaml"),
  `${readFileSync(join(root, "examples/shop/many-faults.yaml"), "utf8")}  - command: node count.mjs\n`);

async function runManyFaults(flaw: string) {
  const { code, output, verdict } = await runToVerdict("many-faults.yaml", [...shop, "--env", `SHOP_FLAW=${flaw}`]);
  const history = await readHistoryFile(join(folder, "drill-reports/many-faults.history.gz"));
  const requests = typeof history === "string" ? assert.fail(history) : history.service?.requests ?? [];
  const acknowledged = new Set(requests.flatMap(({ result, sent = [] }) => (result === "ok" ? sent : [])));
  const idsByDamage = JSON.parse(readFileSync(join(folder, "counts.json"), "utf8")) as Record<string, string[]>;
  return {
    code, output, findings: verdict?.users?.findings.filter(({ level }) => level === "error") ?? [],
    countOf: (damage: string) => idsByDamage[damage]?.filter((id) => acknowledged.has(id)).length,
  };
}

test("the correct shop has no finding under many faults", { timeout: 480_000 }, async () => {
  const { code, output, findings } = await runManyFaults("");
  assert.deepEqual([code, findings], [0, []], output);
});

for (const [flaw, type, damage] of [
  ["double-charge", "duplicated", "Charges"], ["unfenced-lease", "duplicated", "Shipments"], ["dead-worker", "never completed", "outbox"],
  ["hidden-error", "wrong"], ["stale-read", "stale"],
] as const) {
  test(`the flaw ${flaw} has the finding "${type}"${damage ? ", whose count matches the tables" : ""}`, { timeout: 480_000 }, async () => {
    const { code, output, findings, countOf } = await runManyFaults(flaw);
    assert.deepEqual([code, [...new Set(findings.map((finding) => finding.type))]], [1, [type]], output);
    if (damage) assert.equal(findings.reduce((sum, { count }) => sum + count, 0), countOf(damage), output);
  });
}
