// Tests how a debrief judges actions by the clients' attempts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { judgeActions } from "../src/incident/effects/action-effects.ts";
import { DrainWatch } from "../src/incident/effects/drain-watch.ts";
import { buildDebrief, debriefMarkdown } from "../src/incident/debrief.ts";
import type { Action, IncidentRecord } from "../src/incident/incident-record.ts";
import { action, fault, recordOf, slowed } from "./incident-records.ts";

const faults = [fault("dead", "az-2"), fault("slow-disk", "node-1")];
const drain = action("drain", "node-1", 60);
const judged = (record: IncidentRecord): string => {
  const { actions = [], mitigation } = buildDebrief(record);
  return `${mitigation} = ${actions.map(({ outcome, sentences }) => `${outcome}: ${sentences.join(" ")}`).join("\n")}`;
};

test("an action that the runbook advises has harmed if the clients then failed", () => {
  const record = slowed(recordOf({ faults, actions: [drain] }, [61, 120]), 400, 20, 60);
  assert.equal(
    judged(record),
    "harmed = harmed: In the 25 s before it, none of 250 attempts failed, and the mean latency was 400 ms. " +
      "In the 8 s after it, 14 of 80 attempts failed, and the others took 10 ms on average.",
  );
  assert.match(debriefMarkdown(buildDebrief(record)), /- Mitigation: harmed\n[^]*## Drain node-1: harmed\n/);
  assert.doesNotMatch(debriefMarkdown(buildDebrief(record)), /suit/);
});

test("the judgment depends on the attempts, and not on the kind or the place of the action", () => {
  for (const applied of [
    drain,
    action("restart", "node-3", 60),
    action("shift", "az-3", 60),
    action("raise-limit", null, 60),
  ]) {
    const base = { faults, actions: [applied] };
    const records = {
      helped: [
        recordOf(base, [20, 62]),
        slowed(recordOf(base), 500, 20, 61),
        slowed(slowed(recordOf(base), 240, 20, 120), 560, 20, 60),
      ],
      harmed: [recordOf(base, [60, 66]), recordOf(base, [100, 120]), slowed(recordOf(base), 300, 60, 120)],
      "no measurable effect": [
        recordOf(base),
        recordOf(base, [20, 120]),
        recordOf(base, [20, 23]),
        slowed(recordOf(base), 400, 62, 63),
      ],
    };
    for (const [outcome, each] of Object.entries(records))
      assert.deepEqual(
        each.map((record) => judgeActions(record)[0]?.outcome),
        each.map(() => outcome),
      );
  }
});

test("an action that first harms and then helps is reported with both", () => {
  const record = slowed(recordOf({ faults, actions: [drain] }, [60, 70]), 500, 20, 60);
  assert.match(
    judged(record),
    /^harmed = harmed: .* Later, the clients were served better .* From 40 s to 60 s after it, none of/,
  );
});

test("the debrief says why it cannot tell", () => {
  const helping = (fields: Partial<IncidentRecord>) => recordOf({ faults, actions: [drain], ...fields }, [20, 60]);
  const sparse = helping({}).seconds.filter((_, at) => at % 25 === 0);
  for (const [record, reason] of [
    [helping({ faults: [{ ...faults[0]!, ended: 62_000 }] }), /served better after it\. A fault ended at about/],
    [
      recordOf({ faults: [...faults, { ...fault("hot-key"), began: 61_000 }], actions: [drain] }, [61, 120]),
      /served worse after it\. A fault began/,
    ],
    [helping({ ended: 64_000 }), /The incident ended too soon/],
    [helping({ actions: [{ ...drain, ended: null }] }), /The incident ended too soon/],
    [helping({ seconds: sparse }), /too few attempts/],
    [recordOf({ faults, actions: [drain] }, [20, 53]), /The change had begun before it/],
    [slowed(recordOf({ faults, actions: [drain] }), 900, 40, 60, 16), /latency varied so much/],
  ] as const) {
    assert.match(judged(record), /^cannot tell = cannot tell: /);
    assert.match(judged(record), reason);
    assert.equal(buildDebrief(record).times.at(-1)?.ms, null);
  }
});

test("the end of a fault raises no doubt if the action itself has ended it", () => {
  const restarted = (place: string) =>
    judged(
      recordOf(
        { faults: [{ ...fault("dead", "az-2"), ended: 60_200 }], actions: [action("restart", place, 60)] },
        [20, 61],
      ),
    );
  assert.match(restarted("az-2"), /^helped/);
  assert.match(restarted("az-1"), /^cannot tell/);
});

test("actions that overlap are measured together, and those that do not are measured apart", () => {
  const restartAt = (second: number) => [action("restart", "az-2", second), drain];
  assert.match(
    judged(recordOf({ faults, actions: restartAt(57) }, [20, 61])),
    /^helped = cannot tell: It overlapped with "Drain node-1", .* Together, these actions helped the clients\..*\ncannot tell: /,
  );
  assert.match(
    judged(recordOf({ faults, actions: restartAt(57) }, [60, 120])),
    /^harmed = .*Together, these actions harmed/,
  );
  assert.match(
    judged(recordOf({ faults, actions: restartAt(45) }, [20, 61])),
    /^helped = no measurable effect: .*\nhelped: /,
  );
  const [moving, later] = [{ ...drain, movedUntil: 90_000 }, action("shift", "az-1", 85)];
  assert.match(judged(recordOf({ faults, actions: [moving, later] }, [20, 88])), /= cannot tell: .*\ncannot tell: /);
});

test("an action that was refused, has failed or still waits gets no credit, but harm after it is reported", () => {
  const waiting = { ...drain, waitsFor: "node-2 does not respond." };
  const withAction = (only: Action, ...failing: (readonly [number, number])[]) =>
    judged(recordOf({ faults, actions: [only] }, ...failing));
  assert.deepEqual(
    [waiting, { ...drain, error: "No quorum.", isRefused: true as const }, { ...drain, error: "No response." }].map(
      (each) => withAction(each, [20, 60]),
    ),
    [
      "none applied = waiting: It was still waiting when the incident ended: node-2 does not respond.",
      "none applied = refused: It was refused: No quorum.",
      "none applied = failed: It failed: No response.",
    ],
  );
  assert.match(withAction(waiting, [60, 120]), /^harmed = harmed: It was still waiting/);
  assert.match(withAction({ ...drain, resumed: 90_000 }, [20, 91]), /^helped = helped: It waited for 30 s/);
});

test("random failures and latencies almost never make an action helpful or harmful", () => {
  const random = createSeededRandom("no effect");
  const outcomes = Array.from({ length: 600 }, (_, run) => {
    const [failing, slow] = [[0, 0.02, 0.2, 0.5][run % 4]!, [0, 0.1, 0.4][run % 3]!];
    const count = (share: number) => Array.from({ length: 7 }).filter(() => random.next() < share).length;
    const seconds = recordOf({}).seconds.map(({ from }) => {
      const failed = count(failing);
      return { from, attempts: 7, failed, failedMs: 0, totalMs: (7 - failed) * (10 + (800 * count(slow)) / 7) };
    });
    return judgeActions(recordOf({ faults, actions: [drain], seconds }))[0]?.outcome;
  });
  assert.ok(outcomes.filter((outcome) => outcome === "helped" || outcome === "harmed").length <= 12);
});

test("the debrief has the figures of each phase", () => {
  const record = slowed(
    recordOf({ faults: [{ ...faults[1]!, ended: 119_000 }], actions: [drain] }, [20, 30]),
    500,
    60,
    90,
  );
  assert.deepEqual(buildDebrief(record).phases, [
    "From 20 s before the fault (start): none of 200 attempts failed, and the mean latency was 10 ms.",
    "From 0 s (Slow disk: node-1): 20 of 400 attempts failed, and the others took 10 ms on average.",
    "From 40 s (Drain node-1): none of 590 attempts failed, and the mean latency was 259 ms.",
    'From 99 s (end of "Slow disk: node-1"): none of 10 attempts failed, and the mean latency was 10 ms. ' +
      "These are too few attempts for a comparison.",
  ]);
});

test("a debrief that version 0.8 stored has no judgments, and still opens", () => {
  const {
    mitigation: _mitigation,
    actions: _actions,
    phases: _phases,
    ...stored
  } = buildDebrief(recordOf({ faults, actions: [drain] }));
  assert.match(debriefMarkdown(stored), /- Diagnosis: not given\n- Time to alert[^]*## Timeline/);
  assert.doesNotMatch(debriefMarkdown(stored), /undefined|## Phases/);
});

test("a drain counts as waiting until it moves a replica, and as at work until it has moved the last", () => {
  const [watch, watched] = [new DrainWatch(), { ...drain }];
  const states = (
    [
      [9, "Slow."],
      [9, undefined],
      [9, "Down."],
      [7, undefined],
      [7, "Full."],
      [0, undefined],
    ] as const
  ).map(([replicas, reason], at) => {
    assert.deepEqual(watch.openAmong([watched, action("restart", "node-1", 60)]), [watched]);
    watch.note(watched, { at, replicas, reason });
    return [watched.waitsFor, watched.resumed, watched.movedUntil].join();
  });
  assert.deepEqual(states, ["Slow.,,", "Slow.,,", "Down.,,", ",2,3", "Full.,2,3", ",2,5"]);
  assert.deepEqual(watch.openAmong([watched]), []);
});
