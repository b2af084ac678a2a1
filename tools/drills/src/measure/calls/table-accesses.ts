// Reduces calls to what the measurement of outages needs: the kind of each, its partitions, and how it fared.
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { requestKindOf } from "@azimuth/runs/record/recorded-request.ts";
import type { Timed } from "../../evidence/drill-times.ts";
import { hasFailed, type Call } from "../../evidence/traffic/calls.ts";
import type { Silence } from "../../evidence/traffic/segments.ts";
import { outageMsMin } from "../../spec/thresholds.ts";
import { durationOf } from "../raised-latency.ts";

/** Each needs less than the one before it: the disks of a quorum, a leader, and any one replica. */
export const accessKinds = ["write", "consistent read", "read"] as const;
export type AccessKind = (typeof accessKinds)[number];

/** One call's use of one table. */
export interface Access extends Timed {
  /** Undefined if it reads and writes no items. */
  readonly kind?: AccessKind | undefined;
  readonly region?: string | undefined;
  /** Its keys, as far as their partitions are known. */
  readonly keys: readonly { readonly key: string; readonly partition: string }[];
  readonly hasSucceeded: boolean;
  /** Whether an attempt failed as those to a lost partition do: it was neither rejected nor failed by injection. */
  readonly mayLackPartition?: boolean;
  /** The attempts that failed or waited. */
  readonly affected: readonly Timed[];
  /** The attempt that waited for the database itself, and then succeeded. */
  readonly wait?: Timed | undefined;
}

export function isAffected({ affected }: Access): boolean {
  return affected.length > 0;
}

export interface Waiting {
  /** Present if all calls of an outage succeeded in the end. */
  readonly hasOnlyWaited?: true;
  /** Present if some of them failed, but most succeeded in the end. */
  readonly hasMostlyWaited?: true;
}

export function resultOf(affected: readonly Pick<Access, "hasSucceeded">[]): Waiting {
  const failed = affected.filter(({ hasSucceeded }) => !hasSucceeded).length;
  if (failed === 0) return { hasOnlyWaited: true };
  return failed < affected.length / 2 ? { hasMostlyWaited: true } : {};
}

/** Returns the accesses in the order of their starts. Each period without routers counts as one that failed. */
export function accessesOf(table: string, calls: readonly Call[], unserved: readonly Silence[]): readonly Access[] {
  const accesses = calls.map((call) => accessOf(table, call));
  const served = accesses.filter(({ hasSucceeded }) => hasSucceeded);
  // A table that was used before and after such a period is assumed to have had traffic in it.
  const missed = unserved.filter(
    ({ region, began }) =>
      served.some(({ ended }) => ended > began) &&
      served.some((access) => access.ended < began && (region === undefined || access.region === region)),
  );
  return accesses
    .concat(
      missed.map(({ began, ended }) => ({ began, ended, keys: [], hasSucceeded: false, affected: [{ began, ended }] })),
    )
    .sort((one, other) => one.began - other.began);
}

export function hasFailedOrWaited(attempt: RequestRecord): boolean {
  return hasFailed(attempt) || durationOf(attempt) >= outageMsMin;
}

/** Whether it waited for a fault that delays responses, and then succeeded. */
export function wasDelayed(attempt: RequestRecord & { readonly mayBeDelayed?: true }): boolean {
  // A simulated client knows only that such a fault was active.
  const mayDelay = attempt.mayBeDelayed ?? ["late", "trickle"].includes(injectedEffect(attempt) ?? "");
  return mayDelay && !hasFailed(attempt) && durationOf(attempt) >= outageMsMin;
}

/** Whether it is a batch that has succeeded only in part. */
export function isPartial({ operation, output = "" }: RequestRecord): boolean {
  return operation.startsWith("Batch") && /"Unprocessed(Items|Keys)":\{"|"Error":\{"Code"/.test(output);
}

function accessOf(table: string, call: Call): Access {
  // The table has served a call even if its client missed the response and retried.
  const position = call.attempts.findIndex((attempt) => !hasFailed(attempt));
  const hasSucceeded = position >= 0;
  const attempts = hasSucceeded ? call.attempts.slice(0, position + 1) : call.attempts;
  const last = attempts.at(-1) as RequestRecord;
  const [{ began }, { ended }] = [call, hasSucceeded ? last : call];
  return {
    began,
    ended,
    hasSucceeded,
    kind: kindOf(last),
    region: last.region,
    keys: keysOf(table, last),
    mayLackPartition: attempts.some(
      (each) => (each.status === 0 || each.status >= 500) && injectedEffect(each) === null,
    ),
    affected: attempts.filter(hasFailedOrWaited),
    wait: hasSucceeded && hasFailedOrWaited(last) && injectedEffect(last) === null ? last : undefined,
  };
}

export function kindOf({ operation, input = "" }: RequestRecord): AccessKind | undefined {
  const kind = requestKindOf(operation, () => input);
  if (kind === "other") return undefined;
  if (kind === "write") return kind;
  return operation.includes("Transact") || /"ConsistentRead":\s*true/.test(input) ? "consistent read" : kind;
}

function keysOf(table: string, request: RequestRecord): Access["keys"] {
  const { keys, partitions = [], region = "" } = request;
  // A batch that succeeds in part does not show that all its partitions are available.
  if (isPartial(request)) return [];
  // Tables of one name in several regions are told apart as "NAME in REGION".
  const [name] = table.split(" ");
  return partitions.flatMap((place, at) =>
    place.table === name ? [{ key: keys[at] as string, partition: `${region} ${place.partition}` }] : [],
  );
}
