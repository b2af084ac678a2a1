// Finds the responses of a timed drill that have a status of success, but may report a failed call in their body. Such
// a response is neither an acknowledgement nor a wrong result, and only `contains` can tell which it is.
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { allRequestsOf, isGenerated, routeNamesOf } from "@azimuth/zonal-service/spec.ts";
import type { Drill } from "../../spec/drill.ts";
import { steadyCountMin } from "../../spec/thresholds.ts";
import { findAddedMember } from "../samples/added-content.ts";
import { isAccepted, type CheckContext } from "./check-context.ts";
import { comparerOf, hasFailedCall, isAnswered } from "./check-responses.ts";
import type { Undecided } from "./route-finding.ts";

export interface ReportedErrors extends Undecided {
  readonly route: string;
  readonly requests: ReadonlySet<UserRequest>;
}

export function findReportedErrors(context: CheckContext, traffic: Drill["traffic"]): readonly ReportedErrors[] {
  const declared = traffic !== undefined && isGenerated(traffic) ? [...routeNamesOf(allRequestsOf(traffic))] : [];
  const decided = declared.filter(([{ contains }]) => contains !== undefined).map(([, route]) => route);
  const { began, faultsBegan } = context.times;
  const successes = context.requests.filter(isAnswered).filter(({ result, status }) => result === "ok" && status < 300);
  return [...Map.groupBy(successes, ({ name }) => name)].flatMap(([route, own]) => {
    const steady = own.filter(
      (request) => request.began >= began && request.ended < faultsBegan && !hasFailedCall(context, request),
    );
    if (decided.includes(route) || steady.length < steadyCountMin) return [];
    const differencesOf = comparerOf(steady);
    const found = own.flatMap((request) => {
      if (steady.every(({ status }) => status !== request.status)) return [];
      const differences = differencesOf(request).filter(({ isUncertain }) => !isUncertain);
      if (differences.length === 0 || !hasFailedCall(context, request)) return [];
      const { calls } = context;
      const failedAt = calls.failedCallOf(request)?.ended ?? Infinity;
      const hasGoneOn = calls
        .callsOf(request)
        .some((call) => call.isWrite && !call.hasFailed && call.began >= failedAt);
      const isAbandonedWrite =
        !hasGoneOn && !request.isRead && calls.usualCallsOf(request).some(({ isWrite }) => isWrite);
      const added = findAddedMember(
        differences.filter(({ path }) => !isAccepted(context, { type: "wrong", route, table: null, path })),
        { hasGoneOn, isAbandonedWrite },
      );
      return added?.isLikelyReport ? { request, text: added.text } : [];
    });
    const [first] = found;
    if (first === undefined) return [];
    const reason =
      `after a failed call, ${found.length} ${route} got ${first.request.status} with content such as ${first.text}, ` +
      "which may report the error; give the request `contains` with content that only a success has";
    return { route, requests: new Set(found.map(({ request }) => request)), missing: 0, reason };
  });
}

/** Returns the requests with an unknown result in place of each such response. */
export function withoutReportedErrors(
  requests: readonly UserRequest[],
  reported: readonly ReportedErrors[],
): readonly UserRequest[] {
  return requests.map((request) => {
    if (!reported.some((each) => each.requests.has(request))) return request;
    const { response: _, ...rest } = request;
    return { ...rest, result: "unknown" };
  });
}
