// Finds the outages of single keys of a table, which the successes of their partitions would hide. A request log does
// not say which attribute is the partition key, so the keys are grouped by each attribute, and as a whole. An
// operation is measured like a key, because the successes of the other operations of its kind would hide it too.
import { canonical, isJson, keyOf, type Item, type Json } from "@azimuth/harness/data/item.ts";
import { itemOf, partsOf } from "@azimuth/harness/data/request-parts.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { findDelayedKeys, type DelayableAttempt, type Wait } from "@azimuth/runs/measures/delayed-keys.ts";
import { findUnavailableKeys, type KeyAttempt, type KeyOutage } from "@azimuth/runs/measures/unavailable-keys.ts";
import { parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import { hasFailed, type Call } from "../../evidence/traffic/calls.ts";
import { middleOf, overlap } from "./outage-periods.ts";
import {
  accessKinds,
  isPartial,
  kindOf,
  resultOf,
  wasDelayed,
  type AccessKind,
  type Waiting,
} from "./table-accesses.ts";

export interface KeysOutage extends Timed, Waiting {
  readonly operations: readonly AccessKind[];
  /** Present if it is the outage of one operation. */
  readonly operation?: string;
  /** The share of the keys in use; absent if that is not known. */
  readonly keysPercent?: number;
}

/** Each is the longest of its kind. */
export interface KeysOutages {
  readonly certain: KeysOutage | undefined;
  readonly ofOperation: KeysOutage | undefined;
  /** The time in which a key or an operation may have been unavailable, as far as its calls show. */
  readonly doubtful: KeysOutage | undefined;
  /** A period in which calls failed or were delayed whose keys got too few calls to tell. */
  readonly unretried: KeysOutage | undefined;
}

interface Found extends KeyOutage, Waiting {
  readonly kind: AccessKind;
  /** The attempts of all kinds, with their keys in the same form. */
  readonly attempts: readonly KeyAttempt[];
}

/** The errors with which a statement of a batch says that it was not served. */
const unservedCodes = /^(ThrottlingError|ProvisionedThroughputExceeded|RequestLimitExceeded|InternalServerError)$/;

/** `within` selects the outages that overlap it. One may have lasted longer than its calls show in `faults`. */
export function findKeysOutages(
  table: string,
  calls: readonly Call[],
  { within, faults }: { readonly within?: Timed; readonly faults?: Timed },
): KeysOutages {
  const measured = calls.flatMap(({ attempts }) => {
    // The table has served a call even if its client missed the response and retried.
    const served = attempts.findIndex((attempt) => !hasFailed(attempt));
    const kind = kindOf(attempts[0] as RequestRecord);
    return kind === undefined ? [] : [{ kind, records: served < 0 ? attempts : attempts.slice(0, served + 1) }];
  });
  const whole = measured.flatMap(({ kind, records }) => records.flatMap((record) => attemptsOf(table, record, kind)));
  const ofKeys = [...divisionsOf(whole)].map(measure);
  // The only operation of a kind has the outages of that kind.
  const byOperation = [...Map.groupBy(measured, ({ kind }) => kind).values()]
    .filter((own) => new Set(own.map(({ records }) => records[0]?.operation)).size > 1)
    .flatMap((own) => own.flatMap(({ kind, records }) => attemptsOfOperation(records, kind)));
  const found = [...ofKeys, measure(byOperation)].flatMap(({ outages }) => outages);
  const selected = found.filter((outage) => within === undefined || overlap(outage, within));
  const isOfOperation = ({ attempts }: Found): boolean => attempts === byOperation;
  const describeLongest = (some: readonly Found[]): KeysOutage | undefined => {
    const longest = longestOf(some);
    return longest && (isOfOperation(longest) ? describeOperation(longest) : describe(longest, found));
  };
  const certain = selected.filter(({ isDoubtful }) => !isDoubtful);
  return {
    certain: describeLongest(certain.filter((outage) => !isOfOperation(outage))),
    ofOperation: describeLongest(certain.filter(isOfOperation)),
    doubtful: describeLongest(selected.map((outage) => widened(outage, faults))),
    unretried: longestOf(ofKeys[0]?.unretried ?? []),
  };
}

type Attempt = DelayableAttempt & { readonly kind: AccessKind };

function measure(attempts: readonly Attempt[]): { outages: readonly Found[]; unretried: readonly KeysOutage[] } {
  const [outages, unretried] = [[] as Found[], [] as KeysOutage[]];
  for (const [kind, own] of Map.groupBy(attempts, (attempt) => attempt.kind)) {
    const [failed, delayed] = [findUnavailableKeys(own), findDelayedKeys(own)];
    for (const outage of [...failed.outages, ...delayed.outages.map(withResult)]) {
      outages.push({ ...outage, kind, attempts });
    }
    for (const period of [...failed.unretried, ...delayed.waits.map(withResult)]) {
      unretried.push({ ...period, operations: [kind] });
    }
  }
  return { outages, unretried };
}

function withResult<Own extends Wait>({ requests, ...period }: Own): Omit<Own, "requests"> & Waiting {
  return { ...period, ...resultOf(requests) };
}

/** Gives a call its operation as its key. Its retries may fail because of its own keys, so their failures are one. */
function attemptsOfOperation(records: readonly RequestRecord[], kind: AccessKind): readonly Attempt[] {
  const attempts = records.map((record): Attempt => {
    const { operation, began, ended } = record;
    const keys = [{ key: operation, partition: "" }];
    return { kind, operation, began, ended, keys, hasSucceeded: !hasFailed(record), isDelayed: wasDelayed(record) };
  });
  const last = attempts.findLast(({ hasSucceeded }) => !hasSucceeded);
  const [first] = records;
  if (last === undefined || first === undefined || first.keys.length === 0) return attempts;
  return [{ ...last, began: first.began }, ...attempts.filter(({ hasSucceeded }) => hasSucceeded)];
}

/** A batch that is processed in part has served some of its keys, and failed the others. */
function attemptsOf(table: string, record: RequestRecord, kind: AccessKind): readonly Attempt[] {
  const { operation, began, ended, tables, partitions, region = "" } = record;
  // Tables of one name in several regions are told apart as "NAME in REGION".
  const [name = ""] = table.split(" ");
  const isPlaced = partitions?.length === record.keys.length;
  const keys = record.keys.flatMap((key, at) =>
    (isPlaced ? partitions[at]?.table === name : tables.length === 1)
      ? [{ key, at, partition: `${region} ${isPlaced ? partitions[at]?.partition : ""}` }]
      : [],
  );
  const attemptOf = (hasSucceeded: boolean, own: KeyAttempt["keys"]): readonly Attempt[] => {
    const isDelayed = hasSucceeded && wasDelayed(record);
    return own.length === 0 ? [] : [{ kind, operation, began, ended, hasSucceeded, isDelayed, keys: distinct(own) }];
  };
  if (!isPartial(record)) return attemptOf(!hasFailed(record), keys);
  const isLeft = unprocessedTestOf(record, name, Object.keys(attributesOf(keys[0]?.key ?? "")));
  const { left = [], served = [] } = Object.groupBy(keys, ({ key, at }) => (isLeft(key, at) ? "left" : "served"));
  return [...attemptOf(false, left), ...attemptOf(true, served)];
}

function unprocessedTestOf({ operation, output = "", keys }: RequestRecord, table: string, names: readonly string[]) {
  const parsed = parseJson(output);
  const { Responses, UnprocessedItems, UnprocessedKeys } = isJson(parsed) ? parsed : ({} as Json);
  if (Array.isArray(Responses)) {
    const codes = (Responses as readonly { Error?: { Code?: string } }[]).map(({ Error }) => Error?.Code ?? "");
    return (_: string, at: number): boolean => codes.length === keys.length && unservedCodes.test(codes[at] as string);
  }
  const parts = partsOf(operation, { RequestItems: UnprocessedItems ?? UnprocessedKeys ?? {} });
  const left = new Set(
    parts.filter((part) => part.table === table).map((part) => canonical(keyOf(itemOf(part) ?? {}, names))),
  );
  return (key: string): boolean => left.has(canonical(attributesOf(key)));
}

/** Yields the attempts with whole keys, and if those have two attributes, with each of them alone. */
function* divisionsOf(whole: readonly Attempt[]): Generator<readonly Attempt[]> {
  if (whole.every(({ hasSucceeded, isDelayed }) => hasSucceeded && !isDelayed)) return;
  yield whole;
  const affected = whole.flatMap(({ hasSucceeded, isDelayed, keys }) =>
    hasSucceeded && !isDelayed ? [] : keys.slice(0, 1),
  );
  const names = new Set(affected.flatMap(({ key }) => Object.keys(attributesOf(key))));
  for (const name of names.size > 1 ? names : []) {
    const partOf = ({ key, partition }: KeyAttempt["keys"][number]) => {
      const value = attributesOf(key)[name];
      return value === undefined ? [] : [{ key: JSON.stringify(value), partition }];
    };
    yield whole.map((attempt) => ({ ...attempt, keys: distinct(attempt.keys.flatMap(partOf)) }));
  }
}

/** The key of a simulated request is a plain text, which has no attributes. */
function attributesOf(key: string): Item {
  const parsed = key.startsWith("{") ? parseJson(key) : undefined;
  return isJson(parsed) ? (parsed as Item) : {};
}

function distinct(keys: KeyAttempt["keys"]): KeyAttempt["keys"] {
  return keys.length < 2 ? keys : [...new Map(keys.map((each) => [each.key, each])).values()];
}

function widened(outage: Found, faults: Timed | undefined): Found {
  if (faults === undefined || !overlap(outage, faults)) return outage;
  const began = Math.min(outage.began, Math.max(faults.began, outage.bounds.began));
  return { ...outage, began, ended: Math.max(outage.ended, Math.min(faults.ended, outage.bounds.ended)) };
}

function longestOf<Period extends Timed>(periods: readonly Period[]): Period | undefined {
  return periods.reduce<Period | undefined>(
    (best, each) => (best === undefined || each.ended - each.began > best.ended - best.began ? each : best),
    undefined,
  );
}

/** Adds the other keys and kinds of operation that were unavailable at that time. */
function describe(longest: Found, all: readonly Found[]): KeysOutage {
  const { attempts } = longest;
  const meanwhile = all.filter((each) => each.attempts === attempts && overlap(each, middleOf(longest)));
  const own = [longest, ...meanwhile];
  const used = new Set(attempts.flatMap(({ keys }) => keys.map(({ key }) => key)));
  return {
    ...periodOf(longest),
    operations: accessKinds.filter((kind) => own.some((each) => each.kind === kind)),
    keysPercent: (100 * new Set(own.map(({ key }) => key)).size) / used.size,
  };
}

function describeOperation(outage: Found): KeysOutage {
  return { ...periodOf(outage), operations: [outage.kind], operation: outage.key };
}

function periodOf({ began, ended, hasOnlyWaited, hasMostlyWaited }: Found): Timed & Waiting {
  return { began, ended, ...(hasOnlyWaited && { hasOnlyWaited }), ...(hasMostlyWaited && { hasMostlyWaited }) };
}
