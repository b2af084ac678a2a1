// Decides from the recorded `verify` requests what became of each acknowledged request. It is lost only if the service
// says so for it, after the same verification has passed for another. One that the service has with other content is
// changed, and one that only some instances have, or that was missing only right after its write, is stale.
import { listText } from "@azimuth/foundation/text/words.ts";
import { isDenial, type UserRequest, type VerifyingRead } from "@azimuth/zonal-service/evidence.ts";
import { aftermathMs } from "../../spec/thresholds.ts";
import { afterText, isAccepted, type CheckContext, type Symptom } from "./check-context.ts";
import type { Verification } from "./route-finding.ts";
import type { Traces } from "./traces.ts";

export interface Verified {
  readonly request: UserRequest;
  readonly reads: readonly VerifyingRead[];
  /** "partial" means that some instances have it, and others deny it. */
  readonly fate: "kept" | "lost" | "different" | "partial" | "unverified";
  /** The reads that decided, unless it is kept. */
  readonly evidence: readonly VerifyingRead[];
}

const isKept = ({ answer }: VerifyingRead): boolean => answer === "kept";

/** The denials of `lateRoutes` show no loss, because they come from an old copy, or the work is still in a queue. */
export function verifyRequests(
  requests: readonly UserRequest[],
  all: readonly VerifyingRead[],
  lateRoutes: readonly string[] = [],
): readonly Verified[] {
  const reads = all.filter(({ purpose }) => purpose !== "latest" && purpose !== "rewrite");
  const readsByArrival = Map.groupBy(reads, ({ arrival }) => arrival);
  const proven = new Set(reads.filter(isKept).map(({ name }) => name));
  const consuming = new Set(
    [
      ...Map.groupBy(
        reads.filter(({ purpose }) => purpose === "repeat"),
        ({ name }) => name,
      ),
    ]
      .filter(([, own]) => !own.some(isKept) && own.some(({ answer }) => answer !== "no response"))
      .map(([name]) => name),
  );
  const controls = reads.filter(({ purpose }) => purpose === "working");
  const isWorking = controls.length > 0 && controls.every(isKept);
  return requests
    .filter(({ result, hasVerification }) => result === "ok" && hasVerification)
    .map((request) => {
      const own = readsByArrival.get(request.arrival) ?? [];
      const decide = (fate: Verified["fate"], evidence: readonly VerifyingRead[]) => ({
        request,
        reads: own,
        fate,
        evidence,
      });
      const final = own.filter(({ purpose }) => purpose === "final");
      if (lateRoutes.includes(request.name)) {
        return final.some(isKept) ? decide("kept", []) : decide("unverified", final);
      }
      const isConsuming = consuming.has(request.name);
      if (isConsuming && own.some(isKept)) return decide("kept", []);
      // A read whose response was lost may have consumed it.
      if (isConsuming && own.some(({ answer }) => !isDenial(answer))) return decide("unverified", final);
      // An error of an instance does not undo what it has said before.
      const denials = [...Map.groupBy(final, ({ instance }) => instance).values()].flatMap((asked) =>
        asked.some(isKept) ? [] : (asked.findLast(({ answer }) => isDenial(answer)) ?? []),
      );
      if (final.some(isKept)) return denials.length === 0 ? decide("kept", []) : decide("partial", denials);
      const errors = isWorking ? final.filter(({ answer }) => answer === "error").slice(-1) : [];
      if (!proven.has(request.name) || denials.length + errors.length === 0)
        return decide("unverified", final.slice(-1));
      const different = denials.filter(({ answer }) => answer === "different");
      return different.length > 0 ? decide("different", different) : decide("lost", [...denials, ...errors]);
    });
}

/**
 * Leaves a request unverified if a later request has rewritten or deleted its items, which may explain the denial. It
 * does not if another request of the route has passed its verification after such a change.
 */
export function withoutReplaced(verified: readonly Verified[], traces: Traces): readonly Verified[] {
  const traceByArrival = new Map(traces.all.map((trace) => [trace.last.arrival, trace]));
  const changeOf = ({ request }: Verified): string | undefined => {
    const trace = traceByArrival.get(request.arrival);
    if (trace === undefined || !traces.isOvertaken(trace)) return undefined;
    const isOfUser = request.journey !== undefined || trace.uses.some(({ isRead }) => isRead !== true);
    const last = trace.writes.findLast(({ isApplied }) => isApplied);
    if (!isOfUser || last === undefined || last.began < request.ended) return undefined;
    return `a later request ${last.isDelete ? "deleted" : "changed"} the item of ${request.name}`;
  };
  const harmless = new Set(verified.filter(({ fate }) => fate === "kept").map(changeOf));
  return verified.map((each) => {
    const change = each.fate === "lost" || each.fate === "different" ? changeOf(each) : undefined;
    if (change === undefined || harmless.has(change)) return each;
    const evidence = each.evidence.map((read) => ({ ...read, text: `${read.text}, but ${change}` }));
    return { ...each, fate: "unverified", evidence };
  });
}

export function summarizeVerification(verified: readonly Verified[]): Verification {
  const open = verified.filter(({ fate }) => fate === "unverified");
  return {
    acknowledged: verified.length,
    unverified: open.length,
    problem: open.length === 0 ? null : (open.flatMap(({ evidence }) => evidence)[0]?.text ?? "the time for it was up"),
    lost: verified
      .filter(({ fate }) => fate === "lost")
      .map(({ request: { name, ended, instance }, evidence }) => ({
        name,
        at: ended,
        instance,
        evidence: evidence[0]?.text ?? "",
      }))
      .sort((one, other) => one.at - other.at),
  };
}

/** The `immediate` routes store their items before they respond. A cache may lag behind the `overwriting` ones. */
export function findVerificationFindings(
  context: CheckContext,
  verified: readonly Verified[],
  { immediate, overwriting }: Readonly<Record<"immediate" | "overwriting", readonly string[]>>,
): readonly Symptom[] {
  return [...Map.groupBy(verified, ({ request }) => request.name)].flatMap(([route, own]) => {
    const finding = (members: readonly Verified[], rest: Pick<Symptom, "type" | "level" | "of" | "message">) => {
      const [first] = members;
      if (first === undefined || isAccepted(context, { type: rest.type, route, table: null })) return [];
      return [
        {
          ...rest,
          ...examplesOf(members, own),
          route,
          table: null,
          attributes: [],
          count: members.length,
          message: `${members.length} of ${rest.of} ${rest.message}`,
        },
      ];
    };
    const having = (fate: Verified["fate"]): readonly Verified[] => own.filter((each) => each.fate === fate);
    const example = (members: readonly Verified[]): string => `For example, ${members[0]?.evidence[0]?.text}.`;
    const denying = [
      ...new Set(having("partial").flatMap(({ evidence }) => evidence.map(({ instance }) => `${instance}`))),
    ];
    const { repeated = [], single = [] } = Object.groupBy(having("different"), ({ request }) =>
      request.attempt > 1 && request.isIdempotent !== true ? "repeated" : "single",
    );
    const changed = (members: readonly Verified[], level: Symptom["level"], subject: string) =>
      finding(members, {
        type: "changed",
        level,
        of: own.length,
        message: `${route}${subject} are stored, but not as they were acknowledged. ${example(members)}`,
      });
    const stale = findStaleReads(context, own, immediate.includes(route));
    return [
      ...changed(single, "error", ""),
      ...changed(repeated, "warning", ", which their users repeated,"),
      ...finding(having("partial"), {
        type: "stale",
        level: "error",
        of: own.length,
        message:
          `${route} were known to some instances, but ${listText(denying.sort())} still denied them after the ` +
          `recovery. ${example(having("partial"))}`,
      }),
      ...finding(stale.members, {
        type: "stale",
        level: overwriting.includes(route) ? "warning" : stale.level,
        of: stale.of,
        message: `reads right after ${route} did not see that write${stale.cause}. ${example(stale.members)}`,
      }),
      ...finding(stale.failed, {
        type: "wrong",
        level: "error",
        of: stale.of,
        message: `reads right after ${route} denied that write, ${stale.failure}. ${example(stale.failed)}`,
      }),
    ];
  });
}

/** Returns the requests of each route that their verification has found lost. A verdict counts them by themselves. */
export function findLostRequests(verified: readonly Verified[]): readonly Symptom[] {
  return [...Map.groupBy(verified, ({ request }) => request.name)].flatMap(([route, own]) => {
    const lost = own.filter(({ fate }) => fate === "lost");
    return lost.length === 0
      ? []
      : {
          type: "lost",
          level: "error",
          route,
          table: null,
          attributes: [],
          count: lost.length,
          of: own.length,
          message:
            `${lost.length} of ${own.length} acknowledged ${route} could not be read after the recovery: ` +
            `${lost[0]?.evidence[0]?.text}.`,
          ...examplesOf(lost, own),
        };
  });
}

function examplesOf(members: readonly Verified[], all: readonly Verified[]): Pick<Symptom, "normal" | "examples"> {
  const partsOf = ({ request, reads }: Verified) => ({ attempts: [request], reads });
  const normal = all.find(({ fate, reads }) => fate === "kept" && reads.length > 0 && reads.every(isKept));
  return { normal: normal && partsOf(normal), examples: members.map(partsOf) };
}

/** A route that stores after its response, and is stale most of the time, is so by design. */
function findStaleReads({ times, impairments }: CheckContext, all: readonly Verified[], isImmediate: boolean) {
  // An instance that does not expect a missing item responds with an error of its own.
  const isStaleError = (read: VerifyingRead): boolean =>
    read.answer === "error" &&
    read.status === 500 &&
    impairments.badSourceIn(read) !== undefined &&
    impairments.badCallIn(read.instance, { ...read, began: read.began - aftermathMs }) === undefined;
  // A 202 promises only that the request will be processed (RFC 9110, 15.3.3).
  const answered = all
    .filter(({ request }) => request.status !== 202)
    .flatMap((verified) => {
      const read = verified.reads.find(({ purpose }) => purpose === "immediate");
      return read !== undefined && (isKept(read) || isDenial(read.answer) || isStaleError(read))
        ? [{ ...verified, evidence: [read], read }]
        : [];
    });
  const missing = answered.filter(({ read, fate }) => !isKept(read) && (fate === "kept" || fate === "partial"));
  const failureOf = ({ read }: (typeof answered)[number]): string | undefined =>
    impairments.badSourceIn(read) === undefined ? impairments.failedReadIn(read.instance, read) : undefined;
  const { members = [], failed = [] } = Object.groupBy(missing, (each) => (failureOf(each) ? "failed" : "members"));
  const countSteady = (some: typeof answered): number =>
    some.filter(({ read }) => read.ended < times.faultsBegan).length;
  const isUsual = countSteady(members) > 0 && 2 * countSteady(members) >= countSteady(answered);
  const cause = afterText(
    members.map(({ read }) => impairments.badSourceIn(read) ?? impairments.badCallIn(read.instance, read)),
  );
  return {
    failed,
    failure: afterText(failed.map(failureOf)),
    members,
    of: answered.length,
    level: isUsual && !isImmediate ? ("warning" as const) : ("error" as const),
    cause: isUsual ? ", also in the steady state" : cause === undefined ? "" : `, ${cause}`,
  };
}
