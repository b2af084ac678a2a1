// Finds wrong responses: those that report success, but differ from what every response of their route had in the
// steady state. A date or a growing list changes without being wrong, so a difference needs a fault that explains it:
//
// - Content that is gone is wrong if its run began after a bad call, a stale read or a restart.
// - Another value or a new member is wrong only if nearly each such response had a bad call itself, and the usual
//   value returned afterwards. One that lasts is wrong if it began with the route's first failed call.
// - A page of an unusual size is wrong only if nearly each such response had a call that failed after its retries.
// - A difference that also has other causes is wrong if it is far more frequent after a bad call.
import { listText } from "@azimuth/foundation/text/words.ts";
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { ResponseSummary, UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { isIncomplete } from "@azimuth/zonal-service/traffic/facts.ts";
import {
  aftermathMs,
  explainedCountMin,
  explainedShareMin,
  pageSizeFactor,
  steadyCountMin,
} from "../../spec/thresholds.ts";
import { exitedStates } from "../users/instance-activity.ts";
import {
  afterText,
  commonest,
  isAccepted,
  type CheckContext,
  type CheckResult,
  type Symptom,
} from "./check-context.ts";
import { Norm, type Difference } from "./differences.ts";
import { concentrationTestOf, placed, runsOf, runsUnderFaults, type Placed } from "./runs.ts";

type Answered = UserRequest & { readonly response: ResponseSummary };
interface Member extends Placed {
  readonly request: Answered;
  readonly difference: Difference;
}

const statusPath = "(status)";
const bodyPath = "(body)";
const sizePath = "(size)";
const differencesShown = 2;

export function checkResponses(context: CheckContext): CheckResult {
  const results = [...Map.groupBy(context.requests, ({ name }) => name)].map(([route, own]) =>
    checkRoute(context, route, own.filter(isAnswered)),
  );
  return { checks: results.flatMap(({ checks }) => checks), findings: results.flatMap(({ findings }) => findings) };
}

/** Some statuses say themselves that they failed. */
export function isAnswered(request: UserRequest): request is Answered {
  const { response, status } = request;
  return response !== undefined && status < 500 && ![307, 308, 408, 429].includes(status);
}

function checkRoute(context: CheckContext, route: string, all: readonly Answered[]): CheckResult {
  const { requests = [], repeated = [] } = Object.groupBy(all, ({ attempt, isRead }) =>
    attempt === 1 || isRead === true ? "requests" : "repeated",
  );
  const { began, faultsBegan } = context.times;
  // A response whose own call failed does not show what is normal, whenever it came.
  const { steady = [], later = [] } = Object.groupBy(
    requests.filter((request) => request.began >= began || request.ended >= faultsBegan),
    (request) => (request.ended < faultsBegan && !hasFailedCall(context, request) ? "steady" : "later"),
  );
  if (steady.length < steadyCountMin) {
    const unchecked = [
      `the steady state had ${steady.length} of the ${steadyCountMin} responses that a comparison needs`,
    ];
    return { checks: [{ route, subject: "responses", checked: 0, unchecked }], findings: [] };
  }
  const differencesOf = comparerOf(steady);
  const members = placed(
    later.map((request) => ({ request })),
    ({ request }) => request.instance,
  )
    .flatMap((sample) => differencesOf(sample.request).map((difference): Member => ({ ...sample, difference })))
    .filter(({ difference: { path } }) => !isAccepted(context, { type: "wrong", route, table: null, path }));
  const judged = [
    ...Map.groupBy(members, ({ difference }) => `${difference.kind} ${difference.path}`).values(),
  ].flatMap((own) => judgeAmidOthers(context, own, later));
  const having = (level: Symptom["level"]) => judged.flatMap((each) => (each.level === level ? each.members : []));
  const wrong = new Set(having("error").map(({ request }) => request));
  // A repeated write may rightly be told that it has been seen before, but its user may not expect another result.
  const told = placed(
    repeated.map((request) => ({ request })),
    ({ request }) => request.instance,
  )
    .flatMap((sample) => differencesOf(sample.request).map((difference): Member => ({ ...sample, difference })))
    .filter(
      ({ difference: { path, kind } }) =>
        path !== statusPath &&
        kind !== "added" &&
        !members.some(({ difference }) => difference.path === path) &&
        !isAccepted(context, { type: "wrong", route, table: null, path }),
    );
  const groups = [
    ["error", [...having("error"), ...having("warning").filter(({ request }) => wrong.has(request))]],
    ["warning", having("warning").filter(({ request }) => !wrong.has(request))],
    ["warning", told],
  ] as const;
  const unchecked = steady.some(({ response }) => response.facts === null)
    ? ["a page or a long body is compared by its size alone"]
    : [];
  const isPartial = steady.some(({ response }) => isIncomplete(response.facts ?? {}));
  return {
    checks: [{ route, subject: "responses", checked: later.length, unchecked, ...(isPartial && { isPartial }) }],
    findings: groups
      .filter(([, own]) => own.length > 0)
      .map(([level, own]) =>
        describe(context, { level, members: own, normal: steady.at(-1) as Answered, of: all.length }),
      ),
  };
}

export function comparerOf(steady: readonly Answered[]): (request: Answered) => readonly Difference[] {
  const statuses = new Set(steady.map(({ status }) => status));
  const samples = steady.map(({ response }) => response.facts).filter((facts) => facts !== null);
  const norm = samples.length === steady.length ? new Norm(samples) : undefined;
  const smallest = percentileOf(
    steady.map(({ response }) => response.size),
    0,
  ) as number;
  const isFixed = steady.every(({ response }) => response.size === smallest);
  const hasFacts = samples.length > 0;
  return ({ status, response: { facts, size } }) => {
    if (statuses.size === 1 && !statuses.has(status)) {
      // 202 or 206 says what has happened, whereas a redirect, 404 or 204 replaces the result.
      const kind = status < 300 && status !== 204 ? "value" : "loss";
      return [{ path: statusPath, kind, found: "", usual: `status ${steady[0]?.status}` }];
    }
    if (facts !== null && norm !== undefined) return norm.differencesOf(facts);
    const usual = `at least ${smallest} bytes`;
    if (pageSizeFactor * size < smallest) return [{ path: bodyPath, kind: "loss", found: `${size} bytes`, usual }];
    if (norm === undefined && (isFixed ? size !== smallest : size < smallest)) {
      return [{ path: sizePath, kind: "value", found: `${size} bytes`, usual: isFixed ? `${smallest} bytes` : usual }];
    }
    return facts === null && hasFacts && norm !== undefined && size > pageSizeFactor * smallest
      ? [{ path: bodyPath, kind: "value", found: "a body of another kind", usual: "JSON or a short text" }]
      : [];
  };
}

interface Judged {
  readonly level: Symptom["level"];
  readonly members: readonly Member[];
}

/** A second cause of a difference, or the service's usual variation, does not excuse the responses after a bad call. */
function judgeAmidOthers(context: CheckContext, all: readonly Member[], later: readonly Answered[]): readonly Judged[] {
  const tolerated: Parameters<CheckContext["tolerate"]>[] = [];
  const judged = judgeDifference({ context, tolerate: (...applied) => void tolerated.push(applied) }, all, later);
  const { kind, path } = (all[0] as Member).difference;
  if (judged.every(({ level }) => level !== "error") && (path !== statusPath || kind === "loss")) {
    // A slow call goes with a cache miss, so another value needs a call that failed.
    const isExposed = ({ request }: Pick<Member, "request">): boolean =>
      kind === "loss" ? explain(context, request, 0) !== undefined : hasFailedCall(context, request);
    const samples = later.map((request) => ({ request }));
    const { result, exposed } = concentrationTestOf(samples, isExposed)(runsOf(all).map(({ first }) => first));
    if (result === "certain" && exposed.length >= explainedCountMin) {
      return [{ level: "error", members: all.filter(isExposed) }];
    }
  }
  for (const applied of tolerated) context.tolerate(...applied);
  return judged;
}

function judgeDifference(
  { context, tolerate }: { readonly context: CheckContext } & Pick<CheckContext, "tolerate">,
  all: readonly Member[],
  later: readonly Answered[],
): readonly Judged[] {
  const {
    difference: { kind, path, isUncertain },
    request: { name: route },
  } = all[0] as Member;
  const runs = runsUnderFaults(runsOf(all), ({ request }) => context.impairments.isCalm(request));
  const members = runs.flatMap((run) => run.members);
  const subject = `${path === "" ? "the body" : path} of ${route}`;
  if (kind === "loss" && runs.some(({ first }) => explain(context, first.request, aftermathMs) !== undefined)) {
    return [{ level: "error", members }];
  }
  // Content that is only ever lost after a failed call needs no fault to explain it.
  if (kind === "loss" && all.every(({ request }) => hasFailedCall(context, request))) {
    return [{ level: "error", members: all }];
  }
  const isLasting = kind !== "loss" && runs.some((run) => run.isLasting);
  if (isLasting && path !== statusPath && !isUncertain && beginsAtFailure(context, all, later)) {
    return [{ level: "error", members }];
  }
  if (path === sizePath) {
    const { length } = members.filter(({ request }) => hasFailedCall(context, request));
    return length < Math.max(1, explainedShareMin * members.length)
      ? []
      : [{ level: length < explainedCountMin ? "warning" : "error", members }];
  }
  if (runs.length === 0 || isLasting) {
    tolerate(runs.length === 0 ? "varies-anyway" : "lasting-change", subject);
    return [];
  }
  const explained = members.filter(({ request }) => explain(context, request, 0) !== undefined);
  const isWrong =
    path !== statusPath &&
    explained.length >= explainedShareMin * members.length &&
    (!isUncertain || explained.length >= explainedCountMin);
  return [{ level: isWrong ? "error" : "warning", members }];
}

/** A date changes at any time, so it hardly does so in the very first response that follows a failed call. */
function beginsAtFailure(context: CheckContext, members: readonly Member[], later: readonly Answered[]): boolean {
  const differing = new Set(members.map(({ request }) => request));
  return (
    differing.size >= explainedCountMin &&
    new Set(members.map(({ difference }) => difference.found)).size === 1 &&
    later.find((request) => differing.has(request)) === later.find((request) => hasFailedCall(context, request))
  );
}

export function hasFailedCall(context: CheckContext, request: UserRequest): boolean {
  return (
    context.impairments.badCallIn(request.instance, request, request.isRead) !== undefined &&
    context.calls.failedCallOf(request) !== undefined
  );
}

/** Returns a noun phrase. With `earlierMs`, the cause may precede the request, as when it has emptied a cache. */
function explain({ impairments }: CheckContext, request: UserRequest, earlierMs: number): string | undefined {
  const { instance, began, ended, isRead } = request;
  const span = { began: began - earlierMs, ended };
  const restart = earlierMs > 0 ? impairments.periodIn(instance, exitedStates, span) : undefined;
  return (
    impairments.badCallIn(instance, request, isRead) ??
    impairments.badCallIn(instance, span, isRead) ??
    impairments.badSourceIn(span) ??
    (restart && `a restart of ${instance}`)
  );
}

function describe(
  context: CheckContext,
  {
    level,
    members,
    normal,
    of,
  }: {
    level: Symptom["level"];
    members: readonly Member[];
    normal: Answered;
    of: number;
  },
): Symptom {
  const byRequest = Map.groupBy(members, ({ request }) => request);
  const requests = [...byRequest.keys()].sort((one, other) => one.began - other.began);
  const causes = requests.map((request) => explain(context, request, aftermathMs));
  const cause = commonest(causes.filter(Boolean));
  const example = requests[causes.indexOf(cause)] ?? (requests[0] as Answered);
  const shownOf = (request: Answered) =>
    (byRequest.get(request) ?? [])
      .map(({ difference }) => difference)
      .sort((one, other) => Number(other.kind === "loss") - Number(one.kind === "loss"))
      .slice(0, differencesShown);
  const [shown, route] = [shownOf(example), normal.name];
  const foundIn = (request: Answered): string =>
    listText(
      shownOf(request)
        .map((each) => each.found)
        .filter(Boolean),
    );
  const found = foundIn(example);
  const isVaried = requests.some((request) => request.status !== example.status || foundIn(request) !== found);
  const usual = listText(shown.map((each) => each.usual));
  const when =
    example.attempt > 1 && !example.isRead
      ? "when their users repeated them"
      : (afterText(causes) ?? "during the faults");
  return {
    type: "wrong",
    level,
    route,
    table: null,
    count: requests.length,
    of,
    attributes: [...new Set(members.map(({ difference }) => difference.path))],
    message:
      `${requests.length} of ${of} ${route} got${isVaried ? ", for example," : ""} ${example.status}` +
      `${found && ` with ${found}`}, ${when}; in the steady state each had ${usual}.`,
    normal: { attempts: [normal], content: usual },
    examples: [...new Set([example, ...requests])].map((request) => ({
      attempts: [request],
      content: foundIn(request),
    })),
  };
}
