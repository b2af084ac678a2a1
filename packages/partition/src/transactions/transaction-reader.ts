// Executes one TransactGetItems, on the process that got the request. It reads every item, then verifies that none has
// changed since it was read (transaction-reads.ts). So all values were current at one point in time between the two
// steps. Items that a transaction holds are a conflict; items that only changed meanwhile are read again, a few times.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { Outcome, PointReadCommand } from "@azimuth/operations/operation.ts";
import { conflictError, type TransactGetResult } from "@azimuth/operations/transact-plan.ts";
import type { DeliveryFailure, DeliveryResult } from "./transaction-coordinator.ts";
import type { TransactionReadCommand, VerifiedOutcome } from "./transaction-reads.ts";

export interface ReaderDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly read: (command: PointReadCommand, deadline: number) => Promise<DeliveryResult>;
}

export type TransactionReadResult = TransactGetResult | DeliveryFailure;

const roundsMax = 5;
const watchBytes = 12;

export async function readTransaction(
  deps: ReaderDeps,
  parts: readonly PointReadCommand[],
  deadline: number,
): Promise<TransactionReadResult> {
  let changed: readonly boolean[] = [];
  for (let round = 0; round < roundsMax; round++) {
    const name = toHex(deps.random.bytes(watchBytes));
    const steps = (step: TransactionReadCommand["step"]): Promise<DeliveryResult[]> =>
      Promise.all(parts.map((part, position) => deps.read(readCommand(part, step, `${name}/${position}`), deadline)));
    const firstReads = await steps("look");
    const outcomes = firstReads.map((result) => (result.kind === "ok" ? result.outcome : undefined));
    const failure = firstReads.find((result) => result.kind !== "ok");
    if (failure !== undefined) return failed(failure);
    const refusals = outcomes.map((outcome) => outcome?.refused ?? undefined);
    if (refusals.some((refusal) => refusal !== undefined)) return { kind: "cancelled", refusals };
    const verified = await steps("verify");
    const unverified = verified.find((result) => result.kind !== "ok");
    if (unverified !== undefined) return failed(unverified);
    changed = verified.map((result) => result.kind === "ok" && !(result.outcome as VerifiedOutcome).unchanged);
    if (!changed.includes(true)) return { kind: "done", outcomes: outcomes as Outcome[] };
  }
  return { kind: "cancelled", refusals: changed.map((each) => (each ? conflictError : undefined)) };
}

/** Reads change nothing, so an unknown outcome is reported as unavailable. */
function failed(failure: DeliveryFailure): TransactionReadResult {
  return failure.kind !== "unknown" ? failure : { kind: "unavailable", reason: failure.reason };
}

function readCommand(
  part: PointReadCommand,
  step: TransactionReadCommand["step"],
  watch: string,
): TransactionReadCommand {
  const { tableId, position } = part;
  return { kind: "point-read", operation: "TransactionRead", tableId, position, consistent: true, step, watch, part };
}
