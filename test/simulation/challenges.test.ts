// The check of the lab's challenges refutes wrong answers and passes right ones. AZIMUTH_STUDENTS=5 tries the variants
// of more names, and also every order of the zones with the whole budget of random runs.
import "@azimuth/lab/bugs/load-planted.ts";
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import type { Challenge } from "@azimuth/lab/challenges/challenge.ts";
import type { Scenario } from "@azimuth/lab/group/scenario.ts";

const { readChallenges } = await import("@azimuth/lab/build/read-challenges.ts");
const { startingAnswer } = await import("@azimuth/lab/challenges/answer.ts");
const { parseChallenge } = await import("@azimuth/lab/challenges/challenge.ts");
const { checkAnswer } = await import("@azimuth/lab/challenges/check-answer.ts");
const { judgeAll, safetyGoal, survivalGoal } = await import("@azimuth/lab/challenges/goals.ts");
const { reviewChallenge } = await import("@azimuth/lab/challenges/review-challenge.ts");
const { variantOf } = await import("@azimuth/lab/challenges/variant.ts");
const { majorityDesign } = await import("@azimuth/lab/group/design.ts");
const { playScenario } = await import("@azimuth/lab/group/play-scenario.ts");
const { parseScenario } = await import("@azimuth/lab/group/scenario.ts");
const { rules, solve } = await import("../../tools/lab/test/known-answers.ts");

const students = Array.from({ length: Number(process.env["AZIMUTH_STUDENTS"] ?? 1) }, (_, at) => `Student ${at + 1}`);
const isThorough = students.length > 1;
const challenges = readChallenges().map(parseChallenge);
/** A hand-in file that commit d0f350f3 made, and in which every answer passed. */
const earlier = JSON.parse(
  readFileSync(new URL("../../tools/lab/test/fixtures/hand-in-d0f350f3.json", import.meta.url), "utf8"),
) as { student: string; answers: Record<string, unknown> };

/** Returns what the first unmet goal says, after checking that its run replays from a link's JSON. */
function refutation(challenge: Challenge, student: string, answer: unknown): string {
  const result = checkAnswer({ challenge, student, answer });
  assert.ok(result.kind === "failed", `${student}: ${JSON.stringify(answer)} is ${result.kind}`);
  const { sentence = "", shown } = result.goals.find(({ isMet }) => !isMet) ?? {};
  const replayed = shown && playScenario(parseScenario(JSON.parse(JSON.stringify(shown.scenario)))).violation;
  if (challenge.kind === "rule") assert.equal(replayed?.sentence, sentence);
  return sentence;
}

function assertPasses(challenge: Challenge, student: string, answer: unknown): void {
  const result = checkAnswer({ challenge, student, answer });
  assert.equal(result.kind, "passed", `${student}: ${JSON.stringify(result)}`);
}

test("for every placement and pair of quorums, the check agrees with quorum intersection and zone loss", (context) => {
  const counts = [0, 1, 2, 3, 4, 5];
  const placements = counts
    .flatMap((a) => counts.flatMap((b) => counts.map((c) => [a, b, c] as const)))
    .filter(([a, b, c]) => a + b + c >= 1 && a + b + c <= 5 && (isThorough || (a >= b && b >= c)));
  const [safety, survival] = [safetyGoal({ driftPercent: 0, runs: isThorough ? 300 : 20 }), survivalGoal("zone")];
  let designs = 0;
  for (const zones of placements) {
    const replicas = zones[0] + zones[1] + zones[2];
    const quorums = counts.slice(1, replicas + 1);
    for (const [commitQuorum, electionQuorum] of quorums.flatMap((one) =>
      quorums.map((other) => [one, other] as const),
    )) {
      const design = { ...majorityDesign(zones), commitQuorum, electionQuorum };
      const scenario: Scenario = { design, seed: String(designs++), firstNode: 1, firstLeader: 1, steps: [] };
      const isSafe = commitQuorum + electionQuorum > replicas && 2 * electionQuorum > replicas;
      const survives = replicas - Math.max(...zones) >= Math.max(commitQuorum, electionQuorum);
      const found = safety.judge(scenario, () => {});
      assert.equal(found.isMet, isSafe, `${JSON.stringify(design)}: ${found.sentence}`);
      if (!isSafe) assert.match(found.sentence, /in its place|both won|assertion/);
      // An unsafe design may also lose a write when it loses a zone.
      if (isSafe || !survives) assert.equal(survival.judge(scenario, () => {}).isMet, survives, JSON.stringify(design));
    }
  }
  assert.equal(designs, isThorough ? 882 : 225);
  context.diagnostic(`${designs} designs`);
});

for (const challenge of challenges) {
  test(`${challenge.name} can be solved, and not by its starting answer`, () => {
    if (challenge.kind !== "key") assertPasses(challenge, earlier.student, earlier.answers[challenge.name]);
    for (const student of students) {
      const answer = solve(challenge, student);
      if (isThorough || answer !== earlier.answers[challenge.name]) assertPasses(challenge, student, answer);
      refutation(challenge, student, startingAnswer(challenge));
    }
  });
  if (challenge.kind !== "rule") continue;
  const { right, wrong } = rules[challenge.rule];
  test(`${challenge.name} passes another right rule, and refutes ${wrong.length} wrong ones`, () => {
    for (const student of students) {
      for (const rule of right.slice(1)) assertPasses(challenge, student, rule);
      for (const [rule, expected] of wrong)
        assert.match(refutation(challenge, student, rule), expected, `${student}: ${rule}`);
    }
  });
}

const named = (name: string): Challenge => challenges.find((one) => one.name === name) as Challenge;

test("marks are equal under 20 names", () => {
  const names = Array.from({ length: 20 }, (_, at) => `Student ${String(at + 1).padStart(2, "0")}`);
  const resultsOf = (challenge: Challenge, answerOf: (student: string) => unknown) =>
    names.map((student) => checkAnswer({ challenge, student, answer: answerOf(student) }));
  for (const challenge of challenges) {
    if (challenge.kind === "break") {
      assert.deepEqual(
        resultsOf(challenge, (student) => solve(challenge, student)).map(({ kind }) => kind),
        names.map(() => "passed"),
      );
    } else {
      // The variant is all that a check takes from the name.
      for (const student of names) assert.deepEqual(variantOf(challenge, student), variantOf(challenge, "Ada"));
    }
  }
  const results = resultsOf(named("commit-an-entry"), () => "copies >= 2 && entryTerm == currentTerm");
  assert.equal(results[0]?.kind, "failed");
  for (const result of results) assert.deepEqual(result, results[0]);
});

test("a run that one goal finds also counts against a goal that it contradicts", () => {
  const scenario: Scenario = { design: majorityDesign([1, 1, 1]), seed: "1", firstNode: 1, firstLeader: 1, steps: [] };
  const marksOf = (safety?: "lost-write" | "unavailable", survival?: "lost-write" | "unavailable") =>
    judgeAll(
      (
        [
          ["safety", safety],
          ["survival", survival],
        ] as const
      ).map(([claim, violated]) => ({
        title: claim,
        claim,
        judge: () => ({ isMet: violated === undefined, sentence: "", ...(violated && { violated }) }),
      })),
      scenario,
      () => {},
    ).map(({ isMet }) => isMet);
  assert.deepEqual(
    [marksOf("unavailable"), marksOf("lost-write")],
    [
      [false, false],
      [false, true],
    ],
  );
  assert.deepEqual(
    [marksOf(undefined, "lost-write"), marksOf(undefined, "unavailable")],
    [
      [false, false],
      [true, false],
    ],
  );
  const answer =
    "(votedFor == 0 || votedFor == candidate) && candidateLastTerm >= myLastTerm && candidateLastIndex >= myLastIndex";
  const result = checkAnswer({ challenge: named("grant-a-vote"), student: "Ada", answer });
  assert.deepEqual(result.kind === "failed" && result.goals.map(({ isMet }) => isMet), [false]);
});

test("a commit by counting copies loses an entry of an earlier term, as in figure 8 of the Raft paper", () => {
  for (const student of students) {
    const result = checkAnswer({ challenge: named("commit-an-entry"), student, answer: "copies > replicas / 2" });
    assert.ok(result.kind === "failed" && result.goals[0]?.shown !== undefined);
    let hasCommittedEarlierTerm = false;
    playScenario(result.goals[0].shown.scenario, {
      attach: (run) => ({
        drive() {
          for (const { node } of run.events.filter(({ kind }) => kind === "committed")) {
            const raft = run.machine(node).replica?.raft;
            hasCommittedEarlierTerm ||= raft?.role === "leader" && Number(raft.termAt(raft.committed)) < raft.term;
          }
        },
      }),
    });
    assert.ok(hasCommittedEarlierTerm);
  }
});

test("two zones, four replicas, a lease under drift and early acknowledgements each fail for their reason", () => {
  const [zone, lease] = [named("survive-a-zone"), named("fast-reads")];
  for (const student of students) {
    assert.match(refutation(zone, student, majorityDesign([2, 1, 0])), /1 of 3 replicas running.*an election needs 2/);
    assert.match(refutation(zone, student, majorityDesign([2, 1, 1])), /2 of 4 replicas running.*an election needs 3/);
    assert.match(refutation(lease, student, { reads: "lease", leaseMs: 160 }), /read .* although/);
    assert.match(refutation(lease, student, { reads: "any-replica", leaseMs: 160 }), /read .* although/);
    assert.match(refutation(lease, student, { reads: "lease", leaseMs: 40 }), /A read took 12 ms/);
    for (const acknowledge of ["quorum-memory", "leader-disk"]) {
      assert.match(
        refutation(named("fast-writes"), student, { commitQuorum: 2, electionQuorum: 3, acknowledge }),
        /is lost|were lost/,
      );
    }
  }
});

test("a review finds a solution of each built-in challenge, and the flaws of changed ones", () => {
  for (const challenge of challenges) assert.equal(reviewChallenge(challenge).outcome, "solvable", challenge.name);
  for (const [name, changes, outcome] of [
    ["survive-a-zone", { budget: 8 }, "unsolvable"],
    [
      "survive-a-zone",
      { budget: undefined, writeMs: 10, choose: Object.keys(majorityDesign([1, 1, 1])) },
      "unsolvable",
    ],
    ["fast-reads", { driftPercent: [90, 90] }, "unsolvable"],
    ["fast-reads", { readMs: 50 }, "trivial"],
    ["choose-a-key", { queriesMax: 2 }, "unsolvable"],
    ["break-a-lease", { design: majorityDesign([1, 1, 1]) }, "unknown"],
  ] as const)
    assert.equal(
      reviewChallenge({ ...named(name), ...changes } as Challenge).outcome,
      outcome,
      JSON.stringify(changes),
    );
});

test("a rule that is right only for three and five replicas fails", () => {
  const answer = "copies == (replicas + 1) / 2 && entryTerm == currentTerm";
  const result = checkAnswer({ challenge: named("commit-an-entry"), student: "Ada", answer });
  assert.match(
    result.kind === "failed" ? result.goals[0]!.sentence : result.kind,
    /does not hold for .*replicas = [2468]/,
  );
});
