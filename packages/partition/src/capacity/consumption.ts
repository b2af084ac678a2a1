// Computes the capacity units that a request consumed, from its command and outcome (the node's result). Nodes use it
// to meter partitions, routers to meter tables. Local indexes are charged to the table; global indexes are charged
// separately.
//
// A failed condition is charged, and so is each SDK attempt. A transaction is charged double, entirely when it prepares
// its items: its other steps and its record in the transaction ledger are internal work.
import type { Outcome, PointReadCommand, RangeReadCommand, WriteCommand } from "@azimuth/operations/operation.ts";
import type { PageOutcome } from "@azimuth/operations/queries/range-read.ts";
import { isGlobalRead } from "@azimuth/operations/replication/partition-commands.ts";
import { readUnits, type IndexUnits } from "@azimuth/operations/request/capacity.ts";
import { transactionFactor } from "@azimuth/operations/transactions/transact-reply.ts";
import { isImportWrite } from "@azimuth/operations/transfers/import-write.ts";
import { isTransactionRead } from "../transactions/transaction-reads.ts";
import { isTransactionCommand, type PreparedOutcome } from "../transactions/transaction-writes.ts";

type AnyCommand = WriteCommand | PointReadCommand | RangeReadCommand;
type Charged = Outcome & { readonly units?: number; readonly indexUnits?: IndexUnits };

/** Returns false for steps that cost a client nothing; they are neither throttled nor counted. */
export function isCharged(command: AnyCommand): boolean {
  if (command.kind === "write") {
    return (
      command.operation !== "Ledger" &&
      command.operation !== "UpdateReplication" &&
      command.operation !== "FindRecord" &&
      !isImportWrite(command) &&
      (!isTransactionCommand(command) || command.operation === "TransactionPrepare")
    );
  }
  return isTransactionRead(command) ? command.step === "look" : !isGlobalRead(command);
}

/** Returns false for a write that another region has acknowledged. It consumes capacity, but cannot be refused. */
export function isThrottleable({ operation }: AnyCommand): boolean {
  return operation !== "ApplyItem";
}

/** Returns the units charged to the table or index whose partition executed the command. */
export function unitsOf(command: AnyCommand, outcome: Outcome): number {
  if (command.kind === "range-read") return unitsOfPage(command, outcome as PageOutcome);
  if (command.kind === "point-read") {
    return ownUnits(outcome) * (isTransactionRead(command) ? transactionFactor : 1);
  }
  if (!isTransactionCommand(command)) return ownUnits(outcome);
  const { answer } = outcome as Partial<PreparedOutcome>;
  return answer === undefined ? ownUnits(outcome) : ownUnits(answer) + (transactionFactor - 1) * answer.units;
}

/** Returns the write units of each global index, by index name. */
export function globalUnitsOf(command: AnyCommand, outcome: Outcome): IndexUnits["global"] | undefined {
  if (command.kind !== "write") return undefined;
  const charged = isTransactionCommand(command) ? (outcome as Partial<PreparedOutcome>).answer : outcome;
  return (charged as Charged | undefined)?.indexUnits?.global;
}

function ownUnits(outcome: Outcome): number {
  const { units = 0, indexUnits } = outcome as Charged;
  if (indexUnits === undefined || indexUnits === null) return units;
  return Object.values(indexUnits.local).reduce((sum, each) => sum + each, units);
}

/** The bytes of a Query are rounded up once, however many partitions hold them. */
function unitsOfPage(
  { consistent, earlierBytes }: RangeReadCommand,
  { bytes, fetchedBlocks = 0 }: PageOutcome,
): number {
  if (bytes === undefined) return 0;
  const paid = earlierBytes === undefined ? 0 : readUnits(earlierBytes, consistent);
  return readUnits((earlierBytes ?? 0) + bytes, consistent) - paid + fetchedBlocks * (consistent ? 1 : 0.5);
}
