// Finds the cause of a wrong response or of wrong items in the calls of the requests that had them. Each type of
// symptom has its rules, and the first that applies to a request decides. A rule names only what it has seen, and the
// last one says what is known.
import type { Item } from "@azimuth/harness/data/item.ts";
import { lostUpdateFix } from "@azimuth/problems/advice/fixes.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import type { RouteFindingType } from "../findings/finding.ts";
import { injectedEffect } from "../legacy-names.ts";
import { aftermathMs } from "../thresholds.ts";
import type { CheckContext, OperationParts, Symptom } from "../users/checks/check-context.ts";
import { exitedStates } from "../users/instance-activity.ts";
import type { ProgramCall } from "../users/program-calls.ts";
import type { Served } from "../users/request-calls.ts";
import { wasApplied } from "../verdict/calls.ts";
import { findStoppedReader, findStoppedWorker } from "./background-work.ts";
import { causes, isAccumulating } from "./diagnoses.ts";
import type { Diagnosis } from "./problem-kinds.ts";

export interface DiagnosedSymptom {
  readonly symptom: Symptom;
  readonly diagnosis: Diagnosis;
  /** A request that has this cause. */
  readonly example: OperationParts;
}

/** One request with the symptom. */
interface Case extends DiagnosedInput {
  readonly last: UserRequest;
  /** The exchange that went wrong, which is the last attempt or a verification, and its calls. */
  readonly wrong: Served;
  readonly own: readonly ProgramCall[];
  /** The writes of all attempts, with those after the response. */
  readonly writes: readonly ProgramCall[];
}

type DiagnosedInput = Omit<DiagnosedSymptom, "diagnosis"> & { readonly context: CheckContext };
type Rule = (each: Case) => Diagnosis | undefined;

const casesMax = 20;
const conditionErrors = /^(ConditionalCheckFailed|TransactionCanceled|DuplicateItem)Exception$/;

const rulesByType: Readonly<Record<RouteFindingType, readonly [readonly Rule[], (each: Case) => Diagnosis]>> = {
  "wrong": [
    [ownCondition, unprocessedItems, failedCall, staleRead, repeatedResponse, emptyAfterRestart],
    withoutOwnFailure,
  ],
  "stale": [[lastingStale, earlyAcknowledgement, stoppedReader, staleRead, volatileData], staleCopy],
  "lost": [
    [earlyAcknowledgement, stoppedReader, unprocessedItems, overwritten, skippedRepetition, failedCall, volatileData],
    lostRequest,
  ],
  "never completed": [
    [
      partialRequest, earlyAcknowledgement, stoppedReader, stoppedWorker, unprocessedItems, skippedRepetition,
      failedCall,
    ],
    unfinishedWork,
  ],
  "duplicated": [[differentKeys, appliedTwice], changedItem],
  "changed": [[appliedTwice, unprocessedItems, skippedRepetition, failedCall, staleRead], changedItem],
};

/** Returns the cause that most of the symptom's requests have. */
export function diagnoseSymptom(context: CheckContext, symptom: Symptom): DiagnosedSymptom {
  const [rules, fallback] = rulesByType[symptom.type];
  const all = symptom.examples.slice(0, casesMax).map((example) => {
    const each = caseOf({ context, symptom, example });
    const found = rules.reduce<Diagnosis | undefined>((first, rule) => first ?? rule(each), undefined);
    return { symptom, example, diagnosis: found ?? fallback(each), isExplained: found !== undefined };
  });
  const best = all.some(({ isExplained }) => isExplained) ? all.filter(({ isExplained }) => isExplained) : all;
  const [same = []] = [...Map.groupBy(best, ({ diagnosis: { kind, subject } }) => [kind, ...subject].join()).values()]
    .sort((one, other) => other.length - one.length);
  const { example, diagnosis } = same[0] as DiagnosedSymptom;
  return { symptom, example, diagnosis: { ...diagnosis, places: same.flatMap((each) => each.diagnosis.places) } };
}

function caseOf(input: DiagnosedInput): Case {
  const { context: { calls }, symptom: { type }, example: { attempts, reads } } = input;
  const last = attempts.at(-1) as UserRequest;
  const denial = type === "wrong" || type === "stale" ? reads?.find(({ answer }) => answer !== "kept") : undefined;
  const all = calls.attemptsOf(last).flatMap((each) => [...calls.callsOf(each), ...calls.laterWritesOf(each)]);
  const wrong = denial ?? last;
  return { ...input, last, wrong, own: calls.callsOf(wrong), writes: [...new Set(all)].filter((each) => each.isWrite) };
}

/** Applies if the route's normal request, too, had its first write only after its response. */
function earlyAcknowledgement(each: Case): Diagnosis | undefined {
  const { context: { calls, requests }, last } = each;
  const normal = requests.find(({ name, result }) => name === last.name && result === "ok") ?? last;
  const [write] = calls.laterWritesOf(normal);
  const hasWaited = calls.callsOf(normal).some(({ isWrite, ended }) => isWrite && ended <= normal.ended);
  return hasWaited || write === undefined || write.instance !== normal.instance ? undefined
    : { ...causes.earlyAcknowledgement(last.name, write), places: [calls.placeOf(write)] };
}

function stoppedReader({ context, symptom, own }: Case): Diagnosis | undefined {
  // A response that comes from a read of the table does not depend on the stream.
  return symptom.type === "stale" && own.length > 0 ? undefined : findStoppedReader(context);
}

function lastingStale(each: Case): Diagnosis | undefined {
  const { example, wrong, own } = each;
  const latest = example.reads?.at(-1)?.latest;
  return latest && (stoppedReader(each) ?? {
    kind: "lasting-stale", subject: [latest.route], places: [{ service: serviceNameOf(wrong.instance ?? "") }],
    detail: own.length === 0 ? "The read made no DynamoDB call." : undefined,
    fix: "The response comes from a cache that has missed its invalidation. Let every entry expire a few seconds " +
      "after it was loaded. If messages invalidate the cache, subscribe again after each reconnection and then empty " +
      "the cache, because the messages in between are lost. Invalidate also after a write that has failed, and " +
      "repeat an invalidation that has failed. If a longer expiry is intended, set `traffic.settle` above it.",
  });
}

function stoppedWorker({ context }: Case): Diagnosis | undefined {
  return findStoppedWorker(context);
}

function unprocessedItems({ context, own }: Case): Diagnosis | undefined {
  const batch = own.findLast(({ operation }) => operation.startsWith("Batch"));
  return batch?.attempts.some((attempt) => injectedEffect(attempt) === "partly") !== true ? undefined
    : diagnoseUnprocessed(context, batch);
}

/** The retry belongs where the response arrives, also if that line is a wrapper. */
export function diagnoseUnprocessed({ calls }: CheckContext, batch: ProgramCall): Diagnosis {
  return {
    ...causes.unprocessedItems(batch, batch.isWrite), places: [{ ...calls.placeOf(batch), site: batch.stack[0] }],
  };
}

function ownCondition({ context, own, writes }: Case): Diagnosis | undefined {
  const rejected = own.find(({ attempts, shape }) => conditionErrors.test(attempts.at(-1)?.error ?? "") &&
    writes.some((write) => write.shape === shape && write.attempts.some(wasApplied)));
  return rejected && { ...causes.ownCondition(rejected), places: [context.calls.placeOf(rejected)] };
}

function failedCall(each: Case): Diagnosis | undefined {
  const failed = each.context.calls.failedCallOf(each.wrong);
  return failed && hiddenError(each, failed);
}

/** Without a failed call of its own, a request may have needed a dependency, or used the result of an earlier call. */
function withoutOwnFailure(each: Case): Diagnosis {
  const { context: { calls, impairments }, wrong } = each;
  const lately = { began: wrong.began - aftermathMs, ended: wrong.ended };
  const followsFailure = impairments.failedDependencyIn(lately) !== undefined || calls.all.some((call) =>
    call.hasFailed && (call.instance ?? wrong.instance) === wrong.instance && call.began <= wrong.ended);
  const detail = "The failed call was not traced to these requests, so this cause is likely but not certain.";
  return followsFailure ? { ...hiddenError(each), detail } : {
    kind: "changed-response", subject: [wrong.name], places: placesOf(each, each.own),
    fix: "The calls do not show the cause, because none had failed after its retries. Compare them with those of " +
      "the normal request, and look for a fallback that a slow or repeated call starts.",
  };
}

function hiddenError({ context: { calls, impairments }, wrong }: Case, failed?: ProgramCall): Diagnosis {
  const { name, status, instance, began, ended } = wrong;
  const dependency = failed ? undefined : impairments.failedDependencyIn({ began: began - aftermathMs, ended });
  const service = serviceNameOf(instance ?? "");
  const suspects = failed ? [failed] : dependency === undefined ? calls.usualCallsOf(wrong) : [];
  return {
    ...causes.hiddenError({ route: name, status, service, dependency, isOwnCall: failed !== undefined }),
    places: suspects.length > 0 ? suspects.map((each) => calls.placeOf(each)) : [{ service }],
  };
}

function staleRead({ context, symptom, wrong, own }: Case): Diagnosis | undefined {
  const { calls, impairments, descriptions } = context;
  const reads = own.filter(({ isWrite, operation, parts }) => !isWrite && !/Transact|Describe/.test(operation) &&
    parts.some(({ members }) => members["ConsistentRead"] !== true));
  const values = calls.attemptsOf(wrong).flatMap(({ sent = [], returned = [] }) => [...sent, ...returned]);
  const read = reads.findLast(({ attempts }) => values.some((each) => attempts[0]?.input?.includes(each))) ??
    reads.at(-1);
  if (read === undefined || (symptom.type !== "stale" && !impairments.mayBeStale(wrong))) return undefined;
  const local = descriptions.find(({ TableName }) => TableName === read.tables[0])?.LocalSecondaryIndexes;
  return { ...causes.staleRead(read, local), places: [calls.placeOf(read)] };
}

function repeatedResponse(each: Case): Diagnosis | undefined {
  const { last, wrong, writes } = each;
  return wrong !== last || last.attempt === 1 || last.isRead === true ? undefined : {
    kind: "repeated-response", subject: [last.name], places: placesOf(each, writes.slice(0, 1)),
    fix: "Store an id of the request in the item. If the item exists and has that id, respond as the first time.",
  };
}

function emptyAfterRestart({ context: { impairments }, wrong, own }: Case): Diagnosis | undefined {
  const lately = { began: wrong.began - aftermathMs, ended: wrong.ended };
  const hasRestarted = impairments.periodIn(wrong.instance, exitedStates, lately) !== undefined;
  const service = serviceNameOf(wrong.instance ?? "");
  return !hasRestarted || own.length > 0 ? undefined : {
    kind: "volatile-data", subject: [wrong.name], places: [{ service }],
    detail: "The instance had just started, and made no DynamoDB call for the request.",
    fix: "Store this data in DynamoDB. If it is there, load it before the instance passes its health check.",
  };
}

function volatileData({ context: { calls }, last, writes }: Case): Diagnosis | undefined {
  const isStored = writes.length > 0 || calls.usualCallsOf(last).some(({ isWrite }) => isWrite) ||
    calls.all.some((call) => call.isWrite && calls.isBackground(call));
  return isStored ? undefined : {
    kind: "volatile-data", subject: [last.name], places: [{ service: serviceNameOf(last.instance ?? "") }],
    detail: "The route writes nothing to DynamoDB.",
    fix: "Store the request where all instances can read it and a restart does not lose it, before you respond.",
  };
}

function staleCopy({ last, own }: Case): Diagnosis {
  return {
    ...causes.staleCopy(last.name), places: [{ service: serviceNameOf(last.instance ?? "") }],
    detail: `The read made ${own.length === 0 ? "no DynamoDB call" : "only consistent reads"}.`,
  };
}

function overwritten(each: Case): Diagnosis | undefined {
  const { symptom: { table }, example: { writes = [] } } = each;
  const own = writes.filter((write) => write.table === table);
  const isStored = own.length > 0 && own.every(({ key }) => own.some((one) => one.key === key && one.isApplied));
  if (table === null || !isStored || own.some(({ isDelete }) => isDelete)) return undefined;
  const places = placesOf(each, each.writes.filter(({ tables }) => tables.includes(table)).slice(0, 1));
  return { kind: "lost-update", subject: [table], places, fix: lostUpdateFix };
}

function skippedRepetition(each: Case): Diagnosis | undefined {
  const { context: { calls }, last, own } = each;
  const usual = calls.usualCallsOf(last).filter(({ isWrite }) => isWrite);
  const { length } = own.filter(({ isWrite }) => isWrite);
  if (length >= usual.length || usual.length < 2) return undefined;
  return last.attempt === 1 ? ownCondition(each) : {
    ...causes.skippedRepetition(last.name), places: placesOf(each, usual),
    detail: `Their users repeated them after a failed attempt, and the repetition made ${length} of the usual ` +
      `${usual.length} writes.`,
  };
}

function lostRequest(each: Case): Diagnosis {
  const { context: { calls }, last, writes } = each;
  const { length } = writes.filter(({ attempts }) => attempts.some(wasApplied));
  return {
    kind: "lost-request", subject: [last.name],
    places: placesOf(each, writes.length > 0 ? writes : calls.usualCallsOf(last).filter(({ isWrite }) => isWrite)),
    fix: length === 0 ? "None of the request's writes reached DynamoDB. Respond with 503 unless they have succeeded."
      : "The request's writes were applied, and the calls do not show why its data is missing. Compare them with " +
        "those of the normal request, and look for a later deletion or a copy that serves the reads.",
  };
}

function partialRequest(each: Case): Diagnosis | undefined {
  return each.last.failure === null ? undefined
    : { ...causes.partialRequest(each.last.name), places: placesOf(each, each.writes) };
}

function unfinishedWork(each: Case): Diagnosis {
  const { context: { calls }, symptom: { table, normal }, last } = each;
  const later =
    calls.laterWritesOf(normal?.attempts.at(-1) ?? last).filter(({ tables }) => tables.includes(table ?? ""));
  return {
    kind: "unfinished-work", subject: [last.name], places: placesOf(each, later.slice(0, 1)),
    fix: "This write follows the response, and nothing repeats it after a failure. Make it before you respond, or " +
      "keep a durable record of the open work until it has succeeded. If it only needs longer, raise `traffic.settle`.",
  };
}

function differentKeys(each: Case): Diagnosis | undefined {
  const { symptom: { table, normal }, example, last, writes } = each;
  const keysOf = (parts: OperationParts | undefined): readonly Item[] =>
    parts?.items?.filter((item) => item.table === table).map(({ key }) => JSON.parse(key) as Item) ?? [];
  const keys = keysOf(example);
  if (table === null || keys.length <= keysOf(normal).length) return undefined;
  const own = writes.filter(({ tables }) => tables.includes(table));
  // Of several writes to the table, those that are repeated with the same key are harmless.
  const varying = own.filter((one) =>
    own.some((other) => other.origin === one.origin && other.keys.join() !== one.keys.join()));
  return {
    ...causes.duplicate(last.name, { table, keys }, last.attempt === 1 || last.isIdempotent === true),
    places: placesOf(each, (varying.length > 0 ? varying : own).slice(0, 1)).map((place) => ({ ...place, table })),
  };
}

function appliedTwice(each: Case): Diagnosis | undefined {
  const { symptom: { table }, writes } = each;
  const repeated = [...Map.groupBy(writes, ({ shape, keys }) => `${shape} ${keys.join()}`).values()]
    .filter((same) => same.flatMap(({ attempts }) => attempts).filter(wasApplied).length > 1).flat()
    .filter(({ tables }) => table === null || tables.includes(table));
  const write = repeated.find(isAccumulating) ?? (repeated.length > 1 ? repeated[0] : undefined);
  return write && { ...causes.appliedTwice(write), places: placesOf(each, [write]) };
}

function changedItem(each: Case): Diagnosis {
  return {
    kind: "changed-item", subject: [each.last.name], places: placesOf(each, each.writes),
    fix: "The calls do not show the cause. Compare the request's writes with those of the normal request, and find " +
      "where the data that differs comes from.",
  };
}

function placesOf({ context }: Case, calls: readonly ProgramCall[]): Diagnosis["places"] {
  return calls.map((call) => context.calls.placeOf(call));
}
