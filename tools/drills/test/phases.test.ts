// Tests the figures of a drill's phases against a calculation of its own, and their place in the reports.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { measurePhases, tallyOf } from "@azimuth/runs/measures/phases.ts";
import type { History } from "../src/evidence/history.ts";
import type { LoggedFault } from "../src/evidence/logged-fault.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import { phaseSentences } from "../src/report/phases-wording.ts";
import { reportHtml } from "../src/report/report-html.ts";
import { verdictText } from "../src/report/report-text.ts";
import { key, request, start } from "./fixtures.ts";

test("the figures of random phases equal those of a direct calculation", () => {
  for (let seed = 0; seed < 100; seed++) {
    const random = createSeededRandom(`phases ${seed}`);
    const steps = Array.from({ length: 1 + random.integer(5) }, () => {
      const began = 1_000 * (1 + random.integer(25));
      return { description: "", began, ended: random.next() < 0.3 ? null : began + 1_000 * random.integer(20) };
    });
    const requests = Array.from({ length: random.integer(600) }, () => {
      const began = random.integer(30_000);
      return { began, ended: began + random.integer(3_000), isGood: random.next() < 0.8 };
    });
    const times = steps.flatMap(({ began, ended }) => [began, ended ?? 0]).filter((at) => at < 30_000);
    const edges = [...new Set([0, ...times, 30_000])].sort((one, other) => one - other);
    const expected = edges.slice(1).map((to, at) => {
      const own = requests.filter(({ began, ended }) =>
        at === 0 ? ended < to : began < to && (at === 1 ? ended : began) >= edges[at]!,
      );
      const ms = own.flatMap(({ began, ended, isGood }) => (isGood ? ended - began : [])).sort((a, b) => a - b);
      const reaching = (percent: number) => ms.find((_, rank) => 100 * (rank + 1) >= percent * ms.length) ?? null;
      return {
        began: edges[at],
        ended: to,
        requests: own.length,
        failed: own.length - ms.length,
        availabilityPercent: own.length === 0 ? null : (100 * ms.length) / own.length,
        meanMs: ms.length === 0 ? null : ms.reduce((sum, each) => sum + each) / ms.length,
        medianMs: reaching(50),
        p99Ms: reaching(99),
        hasTooFewRequests: own.length < 20,
      };
    });
    const tallies = requests.map((each) => tallyOf(each, each.isGood));
    assert.deepEqual(
      measurePhases(tallies, steps, { began: 0, ended: 30_000 }).map(
        ({ stepsBegun: _begun, stepsEnded: _ended, ...figures }) => figures,
      ),
      expected,
      `seed ${seed}`,
    );
  }
});

function faultOf(fault: string, kind: "kill" | "shift", from: number, to: number): LoggedFault {
  const [began, ended] = [start + from, start + to];
  return { fault, spec: { kind, target: "az-2" }, processes: ["node-2"], began, ended, until: ended };
}

/** Judges 40 s with 10 requests/s. */
function verdictWith(
  faults: readonly LoggedFault[],
  resultAt: (ms: number) => Partial<Pick<RequestRecord, "status" | "ended">>,
  log: Partial<History["log"]> = {},
) {
  const requests = Array.from({ length: 400 }, (_, at) => request(100 * at, "GetItem", key(), resultAt(100 * at)));
  const whole = {
    requests,
    gaps: [],
    openGaps: [],
    unserved: [],
    silent: [],
    isAllSilent: false,
    missed: 0,
    hasDroppedBodies: false,
    hasResponded: true,
    clockErrorMs: 0,
    ...log,
  };
  const faultsEnded = Math.max(...faults.map(({ until }) => until));
  return buildVerdict({
    version: 1,
    seed: 1,
    drill: { name: "test", description: "", load: undefined, steadyMs: 0, recoveryMs: 0, steps: [], assertions: [] },
    faults,
    times: { began: start, faultsBegan: faults[0]!.began, faultsEnded, ended: start + 40_000 },
    log: whole,
    readBack: { log: whole, gaps: [], results: {} },
    layout: { regions: [], routers: [] },
    application: null,
    isOpenEnded: false,
    hasLostConsole: false,
    events: [],
    notes: [],
    why: undefined,
    audit: undefined,
    descriptions: [],
    undescribed: [],
  });
}

test("every report shows the effect of a shift, and lists it as a mitigation", () => {
  const faults = [
    faultOf("az-2 is <down>", "kill", 10_000, 30_000),
    faultOf("az-2 is avoided", "shift", 20_000, 30_050),
  ];
  const verdict = verdictWith(faults, (ms) =>
    ms < 10_000 || ms >= 20_000 ? {} : ms % 400 === 0 ? { status: 500 } : { ended: start + ms + 560 },
  );
  const text = verdictText(verdict, { colour: false });
  assert.equal(
    /\nPhases\n(.*?)\n\n/s.exec(text)?.[1],
    [
      "  from    calls  failed  available    mean     p50     p99  begins with",
      "  0.0 s     100       0       100%    5 ms    5 ms    5 ms  start",
      "  10.0 s    100      25        75%  560 ms  560 ms  560 ms  az-2 is <down>",
      "  20.0 s    100       0       100%    5 ms    5 ms    5 ms  az-2 is avoided",
      '  30.0 s    100       0       100%    5 ms    5 ms    5 ms  end of "az-2 is <down>"; end of "az-2 is avoided"',
      "  The latency is that of the calls that succeeded.",
    ].join("\n"),
  );
  assert.match(
    text,
    /\nFaults\n {2}az-2 is <down>: \d+ requests were exposed to it\n\nMitigations\n {2}az-2 is avoided/,
  );
  assert.match(
    reportHtml(verdict),
    /az-2 is &(lt|#60);down.{4,5}<\/th><td>10.0 s<\/td><td>100<\/td><td>25<\/td><td>75%[^]*<h2>Mitigations/,
  );
  assert.deepEqual(
    verdict.phases?.map(({ availabilityPercent }) => availabilityPercent),
    [100, 75, 100, 100],
  );
  assert.equal(
    phaseSentences(verdict, 5)[1],
    "From 10.0 s (az-2 is <down>): 75% of 100 calls succeeded; mean 560 ms, p99 560 ms.",
  );
});

test("the phases say how much of the last one counts as during the faults", () => {
  const verdict = verdictWith([faultOf("az-2 is down", "kill", 10_000, 20_000)], () => ({}));
  const textAt = (ms: number) =>
    verdictText({ ...verdict, times: { ...verdict.times, faultsEnded: start + ms } }, { colour: false });
  assert.match(textAt(34_500), /The first 14\.5 s of the last phase count as "during"/);
  assert.doesNotMatch(textAt(21_000), /of the last phase/);
});

test("a drill with many steps shows its worst phases, and marks those with too few calls", () => {
  const faults = Array.from({ length: 15 }, (_, at) =>
    faultOf(`step ${at}`, "kill", 4_000 + 2_000 * at, 5_000 + 2_000 * at),
  );
  const verdict = verdictWith(faults, (ms) => (ms === 26_500 ? { status: 500 } : {}));
  const lines = /\nPhases\n(.*?)\n\n/s.exec(verdictText(verdict, { colour: false }))![1]!.split("\n");
  assert.deepEqual([verdict.phases?.length, lines.length], [31, 13]);
  assert.match(
    lines.join("\n"),
    /26\.0 s +10 +1 +90% .* step 11; too few calls to compare \(under 20\)\n[^]*worst of 31 phases/,
  );
});

test("a phase in which no router ran says that its calls may be missing", () => {
  const unserved = [{ began: start + 12_000, ended: start + 15_000 }];
  const { phases = [] } = verdictWith([faultOf("all are killed", "kill", 10_000, 20_000)], () => ({}), { unserved });
  assert.deepEqual(
    phases.map(({ isIncomplete }) => isIncomplete),
    [undefined, true, undefined],
  );
});
