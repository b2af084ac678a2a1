// Values refute the rules that are wrong only beyond the runs of a check, and no right rule. Runs of groups of other
// sizes confirm the bounds.
import "../src/bugs/load-planted.ts";
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RuleName } from "../src/rules/rules.ts";

const { faultRuns, lossRuns } = await import("../src/challenges/planned-runs.ts");
const { refuteByValues } = await import("../src/challenges/rule-bounds.ts");
const { plannedAttempts, variedAttempts } = await import("../src/challenges/search.ts");
const { majorityDesign } = await import("../src/group/design.ts");
const { ruleNames } = await import("../src/rules/rules.ts");
const { rules } = await import("./known-answers.ts");

const [vote, append] = [rules.vote.right[0], rules.append.right[0]];
const free = "(votedFor == 0 || votedFor == candidate)";
const halves = [
  ["commit", "copies >= replicas / 2 && entryTerm == currentTerm"],
  ["commit", "copies == floor((replicas + 1) / 2) && (entryTerm == currentTerm || replicas == 2)"],
  ["read", "isLeader && confirmations >= replicas / 2 && commitTerm == currentTerm"],
] as const;
/** Each with a placement in which it is wrong. */
const wrongInGroups = [
  ["commit", "copies == (replicas + 1) / 2 && entryTerm == currentTerm", [2, 1, 1]],
  ["commit", "copies >= (replicas == 5 ? 3 : 2) && entryTerm == currentTerm", [1, 0, 0]],
  ["commit", "copies >= floor(replicas / 2) + 1 - (replicas == 4 ? 2 : 0) && entryTerm == currentTerm", [2, 1, 1]],
  ["read", "confirmations >= replicas / 2 && commitTerm == currentTerm", [1, 1, 0]],
] as const;

test("values refute a rule that is wrong only for other groups, or for a large lag", () => {
  const wrong: readonly (readonly [RuleName, string, ...unknown[]])[] = [
    ...wrongInGroups,
    ["commit", "copies >= (replicas > 3 ? 3 : replicas > 1 ? 2 : 1) && entryTerm == currentTerm"],
    ["append", `${append} || previousIndex - myLastIndex > 5000`],
    ["append", `${append} && myLastIndex - previousIndex < 5000`],
    ["vote", `(${vote}) && candidateLastIndex - myLastIndex < 5000`],
    ["vote", `${free} && 1e9 * candidateLastTerm + candidateLastIndex >= 1e9 * myLastTerm + myLastIndex`],
    ["vote", `(${vote}) || myLastTerm == 37 * 41`],
  ];
  for (const [name, text] of wrong)
    assert.match(refuteByValues({ name, text }) ?? text, /^The rule (holds|does not hold) for/);
});

test("values refute no right rule", () => {
  const known = ruleNames.flatMap((name) => rules[name].right.map((text) => [name, text] as const));
  for (const [name, text] of [...known, ...halves]) assert.equal(refuteByValues({ name, text }), undefined, text);
});

test("runs of one, two and four replicas agree with the bounds", () => {
  const isRefuted = (name: RuleName, text: string, zones: readonly number[]): boolean => {
    const setup = { design: majorityDesign(zones), rule: { name, text }, seed: "bounds", firstNode: 1 };
    const { commitQuorum } = setup.design;
    return [
      ...plannedAttempts([...faultRuns(setup, 0), ...lossRuns(setup, zones.reduce((a, b) => a + b) - commitQuorum)]),
      ...variedAttempts([setup], 100, { driftPercent: 0, losesMinority: false }),
    ].some((attempt) => attempt() !== undefined);
  };
  for (const [name, text, zones] of wrongInGroups) assert.ok(isRefuted(name, text, zones), text);
  for (const [name, text] of halves) {
    for (const zones of [
      [1, 1, 0],
      [2, 1, 1],
    ])
      assert.ok(!isRefuted(name, text, zones), `${text} in ${zones.join()}`);
  }
});
