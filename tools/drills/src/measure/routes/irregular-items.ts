// Judges a route whose requests left different items already in the steady state. Such a steady state may itself be
// damaged, so it excuses nothing: the route may store only sometimes by design, or may have lost writes from its start.
// Requests are lost where their own evidence says so, and otherwise the check is undecided.
import { percentileOf } from "@azimuth/runs/measures/percentile.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { commonest, commonestText, isAccepted, type CheckContext, type Symptom } from "./check-context.ts";
import { comparerOf, isAnswered } from "./check-responses.ts";
import type { ItemState } from "./item-states.ts";
import { addressOf } from "./item-writes.ts";
import type { Undecided } from "./route-finding.ts";
import { partsOfState } from "./show-operation.ts";
import { isOwnItem, type Trace } from "./traces.ts";

export interface IrregularRoute {
  readonly name: string;
  /** All requests that can be compared, and those of them that were complete before the first fault. */
  readonly states: readonly ItemState[];
  readonly steady: readonly ItemState[];
  /** Whether a worker, or a queue that feeds it, may still supply what is missing. */
  readonly isBusy: boolean;
  readonly mayRedeliver: boolean;
}

export interface JudgedItems {
  readonly findings: readonly Symptom[];
  readonly undecided: readonly Undecided[];
  /** The number of requests that lack an item, and that of those which may yet get it. */
  readonly open: number;
  readonly waiting: number;
}

const nothing: JudgedItems = { findings: [], undecided: [], open: 0, waiting: 0 };

/** Returns a test for whether a response differs from all that the storing requests of the steady state got. */
export function unusualResponseTestOf(steady: readonly ItemState[]): (trace: Trace) => boolean {
  const storing = steady.map(({ trace }) => trace).filter(hasWritten);
  const responses = storing.map(({ last }) => last).filter(isAnswered);
  if (responses.length === 0) return () => false;
  const [differencesOf, statuses] = [comparerOf(responses), new Set(responses.map(({ status }) => status))];
  return ({ last }) => isAnswered(last) && (!statuses.has(last.status) || differencesOf(last).length > 0);
}

/**
 * Returns a test for the requests that store nothing and say so, as after a failed validation. Their response must
 * have occurred without a fault, and must differ from that of every request that stored something.
 */
export function declinedTestOf(steady: readonly ItemState[]): (trace: Trace) => boolean {
  const isUnusual = unusualResponseTestOf(steady);
  // A 202 promises the work for later.
  const mayDecline = (trace: Trace): boolean => !hasWritten(trace) && trace.last.status !== 202 && isUnusual(trace);
  const examples = steady.map(({ trace }) => trace).filter(mayDecline);
  const statuses = new Set(examples.map(({ last }) => last.status));
  return (trace) => statuses.has(trace.last.status) && mayDecline(trace) && !hasFailedWrite(trace);
}

export function checkIrregularTable(context: CheckContext, route: IrregularRoute, table: string): JudgedItems {
  const { name, states, steady } = route;
  if (variesBySharing(steady, table) || isAccepted(context, { type: "lost", route: name, table })) return nothing;
  const storing = steady.filter((state) => countStored(state, table) > 0);
  const usual = commonest(storing.map((state) => countStored(state, table))) ?? 0;
  // A verification decides by itself about a request that has left nothing.
  const deviating = states.filter(
    (state) => countStored(state, table) !== usual && (hasWritten(state.trace) || !state.trace.last.hasVerification),
  );
  const lacking = deviating.filter((state) => countStored(state, table) < usual);
  if (lacking.length > 0 && (route.isBusy || (route.mayRedeliver && isDeferred(storing, table)))) {
    return { ...nothing, open: lacking.length, waiting: lacking.length };
  }
  const isUnusual = unusualResponseTestOf(steady);
  const isMostlyStored = 2 * storing.length > steady.length;
  const isAlwaysStored = storing.length === steady.length;
  const lost = lacking.filter(
    ({ trace }) =>
      !hasWritten(trace) &&
      !wasRejected(trace) &&
      trace.values.length >= (storing[0]?.trace.values.length ?? 0) &&
      ((hasFailedWrite(trace) && isMostlyStored && trace.last.status !== 202) ||
        ((isAlwaysStored || claimsCreation(trace.last)) && !isUnusual(trace))),
  );
  const count = deviating.length - lost.length;
  const clause =
    `${lost.length > 0 ? "Another " : ""}${count} of ${states.length} ${name} ` +
    `did not leave the usual ${usual === 1 ? "item" : `${usual} items`}`;
  return {
    open: lacking.length,
    waiting: 0,
    findings: lost.length === 0 ? [] : [describeLoss(route, table, lost, storing.at(-1))],
    undecided:
      count === 0
        ? []
        : [
            {
              missing: lacking.length - lost.length,
              reason: `${clause} in ${table}, as some did not before any fault; ${remedyOf("lost", name, table)}`,
            },
          ],
  };
}

/** Returns the clause that tells how to get a verdict. */
export function remedyOf(type: Symptom["type"], route: string, table?: string): string {
  const rule = `{ type: ${type}, route: ${JSON.stringify(route)}${table === undefined ? "" : `, table: ${table}`} }`;
  return `if that is intended, add \`ignore: [${rule}]\` to the drill file`;
}

export function hasWritten({ writes }: Trace): boolean {
  return writes.some(({ isApplied }) => isApplied);
}

export function hasFailedWrite({ writes }: Trace): boolean {
  return writes.some(({ isApplied, problem }) => !isApplied && problem !== undefined);
}

/** Whether DynamoDB rejected a write without any fault, as for a condition. The service may intend that. */
export function wasRejected({ writes }: Trace): boolean {
  return writes.some(({ isApplied, problem }) => !isApplied && problem === undefined);
}

/** A 201 to a PUT of a new key says that this very resource now exists (RFC 9110, 9.3.4). */
function claimsCreation({ status, isIdempotent, common, journey }: UserRequest): boolean {
  return status === 201 && isIdempotent === true && common === undefined && journey === undefined;
}

/** Counts the items that the request has left, and the shared ones in which a later request has replaced its values. */
function countStored({ trace, stateByTable }: ItemState, table: string): number {
  const shared = trace.writes.filter((write) => {
    const item = trace.items.get(addressOf(write));
    return write.table === table && write.isApplied && item !== undefined && !isOwnItem(trace, item);
  });
  return new Set(shared.map(({ key }) => key)).size + (stateByTable.get(table)?.own.length ?? 0);
}

/** Whether the items vary only because requests share them, as they share an overwritten key or a checkpoint. */
function variesBySharing(steady: readonly ItemState[], table: string): boolean {
  if (new Set(steady.map((state) => countStored(state, table))).size === 1) return true;
  const [own, other] = new Set(steady.map(({ stateByTable }) => stateByTable.get(table)?.own.length ?? 0));
  const storing = steady.filter((state) => countStored(state, table) > 0);
  const kept = storing.filter(({ stateByTable }) => stateByTable.has(table));
  return other === undefined && (own !== 0 || 2 * kept.length <= storing.length);
}

function isDeferred(storing: readonly ItemState[], table: string): boolean {
  const lags = storing.map(
    ({ trace }) => (trace.writes.find((write) => write.table === table)?.began ?? 0) - trace.last.ended,
  );
  return (percentileOf(lags, 50) ?? 0) > 0;
}

function describeLoss(
  { name, states }: IrregularRoute,
  table: string,
  lost: readonly ItemState[],
  normal: ItemState | undefined,
): Symptom {
  const { failed = [], unsent = [] } = Object.groupBy(lost, ({ trace }) =>
    hasFailedWrite(trace) ? "failed" : "unsent",
  );
  const problem = commonest(failed.flatMap(({ trace }) => trace.writes.flatMap((write) => write.problem ?? [])));
  const following = failed.filter(({ trace }) => trace.writes.some((write) => write.problem === problem)).length;
  return {
    type: "lost",
    level: "error",
    route: name,
    table,
    attributes: [],
    count: lost.length,
    of: states.length,
    message: [
      `${lost.length} of ${states.length} ${name} got ${commonestText(lost.map(({ trace }) => trace.last.status))}, ` +
        `and left no item in ${table}.`,
      ...(failed.length > 0 ? [`${following} followed ${problem}.`] : []),
      ...(unsent.length > 0 ? [`No write of ${unsent.length} reached DynamoDB.`] : []),
    ].join(" "),
    normal: normal && partsOfState(normal),
    examples: [...failed, ...unsent].map(partsOfState),
  };
}
