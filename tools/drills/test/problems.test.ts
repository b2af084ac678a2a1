// Tests the list of problems on recorded histories: their causes and identities, accepting them, and rechecking them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { placeText } from "@azimuth/problems/problem.ts";
import { allJson, allJunit } from "../src/report/all/all-reports.ts";
import { limitsOf, stateOf } from "../src/report/all/all-wording.ts";
import { judgeRecheck } from "../src/judge/all/recheck.ts";
import type { DrillVerdict } from "../src/judge/drill-verdict.ts";
import { blameMachine } from "../src/judge/excuse-overload.ts";
import { mergeProblems } from "../src/judge/problems/merge-problems.ts";
import { occurrenceText, problemsHeadline } from "../src/report/problems/problem-text.ts";
import { buildVerdict } from "../src/judge/build-verdict.ts";
import type { History } from "../src/evidence/history.ts";
import type { UserOverload } from "../src/measure/overload.ts";
import { allOfVerdicts } from "./all-result.ts";
import { readCase } from "./recorded-histories.ts";

const judge = async (name: string) => (await readCase(name)).map(buildVerdict);
const histories = await readCase("shop-three-flaws");
const flawed = histories.map(buildVerdict);
const { problems } = allOfVerdicts(flawed);
const keys = problems.map(({ key }) => key);

test("three flaws in four scenarios are three problems, each at its own line with a faulty and a normal request", () => {
  assert.deepEqual(
    problems.map(({ kind, places }) => [kind, ...places.map(placeText)]),
    [
      ["duplicate", "examples/shop/store.mjs:43, BatchWriteItem on Charges"],
      ["hidden-error", "examples/shop/server.mjs:56, GetItem on Shop"],
      ["stale-read", "examples/shop/store.mjs:51, GetItem on Shop"],
    ],
  );
  const { faulty, normal } = problems[0]!;
  assert.match(faulty!.attempts.join("\n"), /got HTTP 503 with \{"error"[^]*got HTTP 201/);
  assert.match(faulty!.calls[0]!, /store\.mjs:43: applied, response lost/);
  assert.equal(normal!.attempts.length, 1);
});

test("the keys survive an edit that moves every line, and a run without stacks", () => {
  const keysWith = (stack: (lines: readonly { file: string; line: number }[]) => typeof lines) => {
    const edit = ({ service, ...rest }: History): History => ({
      ...rest,
      service: { ...service!, calls: service!.calls.map((call) => ({ ...call, stack: stack(call.stack ?? []) })) },
    });
    return allOfVerdicts(histories.map(edit).map(buildVerdict)).problems.map(({ key }) => key);
  };
  assert.deepEqual(
    keysWith((lines) => lines.map(({ file, line }) => ({ file: `src/${file}`, line: line + 7 }))),
    keys,
  );
  assert.deepEqual(
    keysWith(() => []),
    keys,
  );
});

test("with two problems accepted the run fails for the third alone, and with all three it passes", () => {
  const all = allOfVerdicts(flawed, keys.slice(0, 2));
  assert.deepEqual(
    [all.outcome, problemsHeadline(all.problems), all.problems[0]?.kind],
    ["failed", "1 problem, and 2 accepted", "stale-read"],
  );
  assert.deepEqual(all.scenarios.map(stateOf), ["accepted", "accepted", "accepted", "failed"]);
  assert.equal(allJunit(all).match(/<skipped message="accepted/g)?.length, 2);
  assert.equal(allOfVerdicts(flawed, keys).outcome, "passed");
});

test("accepting a problem does not turn the untested checks of its scenario into a pass", () => {
  const history = histories[1]!;
  const verdict = buildVerdict({ ...history, service: { ...history.service!, gaps: ["the traffic ended"] } });
  assert.deepEqual([allOfVerdicts([verdict]).outcome, allOfVerdicts([verdict], keys).outcome], ["failed", "none"]);
});

test("a problem that needs no fault fails the run, but heads no scenario", async () => {
  const all = allOfVerdicts(await judge("race"));
  assert.deepEqual(
    [all.outcome, all.scenarios.map(stateOf), all.problems.map(({ needsNoFault }) => needsNoFault)],
    ["failed", ["known", "untested"], [true]],
  );
  assert.equal((allJson(all) as { scenarios: { outcome: string }[] }).scenarios[0]?.outcome, "failed");
});

test("no problem hides that the rest of its scenario was not checked", async () => {
  const [race] = await judge("race");
  const all = allOfVerdicts([race!, flawed[1]!].map((verdict) => ({ ...verdict, gap: { message: "It was busy." } })));
  assert.deepEqual([all.outcome, ...all.scenarios.map(stateOf)], ["failed", "none", "failed"]);
  assert.ok(limitsOf(all).includes('"DynamoDB fails" may hide further problems. It was busy.'));
});

test("a recheck says fixed only if the problem could have recurred, and did not", async () => {
  const recheck = (number: number, verdicts: readonly DrillVerdict[]) => {
    const { outcome, conclusion } = judgeRecheck(
      { problem: problems[number - 1]!, earlier: problems },
      allOfVerdicts(verdicts),
    );
    return `${outcome}: ${conclusion}`;
  };
  assert.equal(recheck(1, [flawed[0]!]), "failed: Problem 1 is still there. The run also met the known problem 2.");
  assert.equal(recheck(1, [flawed[1]!]), "passed: Problem 1 is fixed. The run also met the known problem 2.");
  assert.equal(recheck(1, [flawed[3]!]), "none: Problem 1 could not be checked: no user had to repeat the request.");
  assert.equal(
    recheck(2, await judge("shop-stuck-breaker")),
    "failed: Problem 2 did not recur, but this run found another.",
  );
  assert.match(recheck(2, await judge("stale-read-fixed")), /^none: .* responses of GET \/products were not compared/);
  const untouched = { ...flawed[3]!, faults: flawed[3]!.faults.map((fault) => ({ ...fault, touched: 0 })) };
  assert.equal(recheck(2, [untouched]), "none: Problem 2 could not be checked: the fault affected no request.");
  const timed = allOfVerdicts([untouched]);
  const calls = {
    only: "calls",
    title: "",
    calls: { routes: problems[1]!.routes.map((route) => ({ route, isComplete: true })) } as never,
  };
  const { outcome } = judgeRecheck(
    { problem: problems[1]!, earlier: problems },
    { ...timed, scenarios: [calls, ...timed.scenarios] },
  );
  assert.equal(outcome, "none", "`calls` does not replace a timed scenario");
  assert.match(recheck(2, await judge("busy-cpus")), /^none: .* has no verdict/);
});

test("an overloaded machine excuses a failed assertion of the user's file, but no wrong data", () => {
  const overload = { clause: "it was busy", isSevere: true } as UserOverload;
  const limitOf = (kind: string) =>
    blameMachine({ outcome: "failed", why: null }, overload, { requests: [], problems: [{ ...problems[0]!, kind }] })
      .gap?.limitedBy;
  assert.deepEqual([limitOf("assertion"), limitOf("duplicate")], ["machine", undefined]);
});

test("accepting the crash of one service does not accept that of another", async () => {
  const history = (await readCase("crash"))[0]!;
  const service = history.service!;
  const instances = [...service.instances, { ...service.instances[0]!, name: "worker@az-1" }];
  const all = allOfVerdicts(
    [buildVerdict({ ...history, service: { ...service, instances } })],
    buildVerdict(history).problems!.map(({ key }) => key),
  );
  assert.deepEqual([all.outcome, all.problems[0]?.summary], ["failed", "worker@az-1 exited unexpectedly."]);
});

test("one attempt does not show that a rare problem is fixed", () => {
  const recheck = (changes: object, attempts: number) => {
    const all = allOfVerdicts([flawed[1]!]);
    const [problem, verdicts] = [{ ...problems[0]!, ...changes }, Array.from({ length: attempts }, () => flawed[1]!)];
    const scenario = { ...all.scenarios[0]!, attempts: verdicts.map((verdict) => ({ verdict, reason: undefined })) };
    const { outcome, conclusion } = judgeRecheck({ problem, earlier: problems }, { ...all, scenarios: [scenario] });
    return `${outcome}: ${conclusion}`;
  };
  assert.match(recheck({ count: 2 }, 1), /^none: .* only 2 requests showed it, so its absence in 1 attempt may be/);
  assert.match(recheck({ count: 2 }, 4), /^passed: Problem 1 is fixed/);
  assert.match(recheck({ count: 1 }, 4), /^none: /);
  assert.match(recheck({ count: 1, severity: "lasting failure" }, 4), /^passed: Problem 1 did not recur in 4 attempts/);
});

test("a cause that only timed scenarios have inferred is probable, until a check has seen it", async () => {
  const hidden = problems[1]!;
  assert.match(occurrenceText(hidden), /This cause is only probable.* under load\.$/);
  const [storm] = allOfVerdicts(await judge("shop-retry-storm")).problems;
  assert.match(occurrenceText(storm!), /This cause is only probable.* under load\.$/);
  const seen = { ...hidden, count: 1, doubt: undefined };
  assert.doesNotMatch(occurrenceText(mergeProblems([hidden, seen])), /probable/);
});

test("a long wait for DynamoDB names the settings of a client that could not have ended it", async () => {
  const [hang] = allOfVerdicts(await judge("no-timeout")).problems;
  assert.match(hang!.summary, /TCP keepalive and connect timeouts were not tested/);
});

test("a refused outside host excuses no change that an SDK's retry has applied twice, but any other problem", async () => {
  const judgeRefused = async (name: string) => {
    const [history] = (await readCase(name)) as [History];
    const { outcome, problems } = buildVerdict({
      ...history,
      service: { ...history.service!, hasSuspectRefusal: true },
    });
    return [outcome, ...problems!.map(({ kind }) => kind)];
  };
  assert.deepEqual(await judgeRefused("retried-add"), ["failed", "applied-twice"]);
  assert.deepEqual(await judgeRefused("race"), ["failed", "lost-update"]);
  assert.deepEqual(await judgeRefused("unprocessed-items"), ["none"]);
  assert.deepEqual(await judgeRefused("dropped-writes"), ["none"]);
});
