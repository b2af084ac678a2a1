// Drill files and JSON members of earlier versions keep working. legacy-drills/ holds the built-in drills and the
// manual's example as they were at commit a6441abb; do not update them.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { failed } from "@azimuth/runs/measures/checked-assertion.ts";
import type { Drill } from "../src/spec/drill.ts";
import type { DrillVerdict } from "../src/judge/drill-verdict.ts";
import { readDrillFile } from "../src/spec/file/drill-file.ts";
import { detectFindings } from "../src/rules/detectors/detect-findings.ts";
import { checkGuarantees } from "../src/measure/guarantees/check-guarantees.ts";
import { verdictJson } from "../src/report/legacy-names.ts";
import { builtInDrillAliases } from "../src/spec/legacy-names.ts";
import { measureResilience } from "../src/measure/resilience/resilience.ts";
import { computeCallStats } from "../src/measure/calls/call-stats.ts";
import { callsOf } from "../src/evidence/traffic/calls.ts";
import { computeTimeline } from "../src/measure/time-buckets.ts";
import { key, lostThenRepeated, start, traffic } from "./fixtures.ts";

const legacyFolder = join(import.meta.dirname, "legacy-drills");
const builtInFolder = join(import.meta.dirname, "..", "..", "..", "drills");

function parse(text: string): Drill {
  const read = readDrillFile(text);
  assert.ok(read.kind === "drill", JSON.stringify(read));
  return read.drill;
}

for (const file of readdirSync(legacyFolder)) {
  test(`the old drill file ${file} means what it did`, () => {
    const old = parse(readFileSync(join(legacyFolder, file), "utf8"));
    assert.deepEqual(old.assertions.at(-1), { kind: "findings", max: 0 });
    if (old.name === "my-drill") return;
    const current = parse(
      readFileSync(join(builtInFolder, `${builtInDrillAliases.get(old.name) ?? old.name}.yaml`), "utf8"),
    );
    const { serviceAssertions: _withService, ...withoutService } = current;
    // The kills of the built-in drills have become silent, whereas those of an old file remain crashes.
    // The built-in rolling restart has become an operation, whereas an old file restarts its three nodes as faults.
    const restarts = [1, 2, 3].map((number) => ({
      atMs: undefined,
      fault: { kind: "restart", target: `node-${number}` },
    }));
    const steps = (old.name === "rolling-restart" ? (restarts as Drill["steps"]) : current.steps)
      .filter((step) => !step.needsInstances)
      .map((step) => ({
        ...step,
        fault: Object.fromEntries(Object.entries(step.fault).filter(([name]) => name !== "silent")),
      }));
    assert.deepEqual(old, { ...withoutService, steps, name: old.name, description: old.description });
  });
}

test("an ignore rule may use the old field and the old type, but no field may have both of its names", () => {
  assert.deepEqual(
    parse("name: x\nignore: [{ kind: own refusal }]"),
    parse("name: x\nignore: [{ type: retry failed its own condition }]"),
  );
  assert.deepEqual(readDrillFile("name: x\nassertions: []\nclaims: []"), {
    kind: "error",
    line: 3,
    message: 'give "assertions" or "claims", not both',
  });
  assert.equal(readDrillFile("name: x\nassertions: [{ findings: 0, mistakes: 1 }]").kind, "error");
  assert.equal(readDrillFile("name: x\nignore: [{ type: stale read, kind: lost update }]").kind, "error");
});

test("the JSON report has the old members, with their old values, beside the current ones", () => {
  const create = { TableName: "Things", Item: { id: { S: "b" } }, ConditionExpression: "attribute_not_exists(id)" };
  const add = { ...key(), UpdateExpression: "ADD n :one", ExpressionAttributeValues: { ":one": { N: "1" } } };
  const requests = [
    ...lostThenRepeated(0, "PutItem", create, { status: 400, error: "ConditionalCheckFailedException" }),
    ...lostThenRepeated(1_000, "UpdateItem", add),
  ];
  const [calls, found] = [callsOf(requests), detectFindings(traffic(requests))];
  const times = { began: start, faultsBegan: start + 500, faultsEnded: start + 2_500, ended: start + 4_000 };
  const verdict: DrillVerdict = {
    version: 1,
    seed: 1,
    application: null,
    outcome: "failed",
    why: null,
    times,
    faults: [],
    notes: ["A note."],
    drill: parse(
      "name: x\nassertions: [findings: 0, errors: 1%]\nignore: [type: retry failed its own condition]\n" +
        "steps: [{ fault: answers, disturbance: lost, for: 1s }]",
    ),
    resilience: measureResilience(calls, times, computeCallStats(calls, times)),
    stats: computeCallStats(calls, times),
    timeline: computeTimeline(calls, times),
    findings: found.filter(({ level }) => level === "error"),
    warnings: found.filter(({ level }) => level === "warning"),
    guarantees: checkGuarantees([traffic(requests)], 0),
    assertions: [failed("no findings", "1 found")],
    events: [{ at: start, event: { kind: "note", message: "An event." } }],
  };
  const json = JSON.parse(JSON.stringify(verdictJson(verdict)));
  assert.partialDeepStrictEqual(
    json,
    JSON.parse(JSON.stringify({ ...verdict, drill: { ...verdict.drill, steps: [] } })),
  );
  assert.partialDeepStrictEqual(json, {
    drill: {
      claims: [
        { kind: "mistakes", most: 0 },
        { kind: "errors", percentMax: 1 },
      ],
      ignore: [{ kind: "own refusal" }],
      steps: [{ fault: { kind: "answers", disturbance: "lost" } }],
    },
    mistakes: [{ kind: "applied twice", sentence: verdict.findings[0]?.message, mend: verdict.findings[0]?.fix }],
    warnings: [{ kind: "own refusal", type: "retry failed its own condition", mend: verdict.warnings[0]?.fix }],
    debts: [
      {
        promise: "no acknowledged write is lost, and strong reads see every write before them",
        verdict: "kept",
        sentence: verdict.guarantees[0]?.message,
        pictures: [],
      },
    ],
    claims: [{ claim: "no findings", result: "failed", holds: false, found: "1 found" }],
    events: [{ event: { sentence: "An event." } }],
    sight: verdict.stats,
    moments: verdict.timeline,
    remarks: ["A note."],
  });
});
