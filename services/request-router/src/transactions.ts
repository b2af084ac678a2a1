// Executes TransactWriteItems and TransactGetItems for the pipeline. The protocol is in packages/partition
// (transaction-coordinator.ts, transaction-reader.ts); this file connects it to the router's dispatcher. The ledger,
// the system table that decides transactions, is created with the first transaction.
import { hash } from "node:crypto";
import { tokenInGeneration } from "@azimuth/cluster/client/client-tokens.ts";
import { ensureSystemTable } from "@azimuth/cluster/client/ensure-table.ts";
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { NewTable } from "@azimuth/model/table-commands.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { DispatchContext, DispatchResult } from "@azimuth/cluster/delivery/dispatch.ts";
import { requestClock, withoutPermit } from "@azimuth/cluster/delivery/load-permit.ts";
import type { TransactGetPlan, TransactWritePlan } from "@azimuth/operations/transact-plan.ts";
import { ledgerKey, ledgerTableName } from "@azimuth/operations/transactions/transaction-ledger.ts";
import {
  precedesLocks,
  runTransaction,
  type DeliveryResult,
} from "@azimuth/partition/transactions/transaction-coordinator.ts";
import { readTransaction } from "@azimuth/partition/transactions/transaction-reader.ts";
import { failureOf, overloadError, promised } from "@azimuth/cluster/client/outcomes.ts";
import type { PipelineDeps } from "./pipeline-deps.ts";

const idBytes = 16;
const noToken = new Uint8Array(0);

const ledgerDefinition: NewTable = {
  name: ledgerTableName,
  attributes: [ledgerKey.partition],
  key: ledgerKey,
  billingMode: "PAY_PER_REQUEST",
  throughput: { readUnits: 0, writeUnits: 0 },
  deletionProtection: true,
  tableClass: "STANDARD",
  tags: {},
};

export async function executeTransactWrite(
  deps: PipelineDeps,
  plan: TransactWritePlan,
  context: DispatchContext,
): Promise<string> {
  const { random, doubtedPartitionOf } = deps;
  const clock = requestClock(deps.clock, context.permit);
  const { deadline } = context;
  const ledger = await findLedger(deps, context);
  const deliver = (command: Parameters<typeof deps.dispatcher.write>[0], until: number): Promise<DeliveryResult> =>
    promised<DispatchResult>((done) => {
      const step = { deadline: until, requestToken: noToken, firstAttempt: 0, isPreliminary: precedesLocks(command) };
      deps.dispatcher.write(command, { ...context, ...step }, done);
    });
  const wasDeleted = (tableId: number): boolean => deps.catalog.wasDeleted(tableId);
  const isAbandoned = (): boolean => context.permit?.hasWaited === true && context.client?.isGone === true;
  const result = await runTransaction(
    { clock, random, deliver, wasDeleted, isAbandoned, doubtedPartitionOf },
    {
      id: idOf(deps, ledger, plan, context),
      payloadHash: plan.payloadHash,
      parts: plan.parts,
      ledger: ledger.tableId,
      deadline,
      attempt: { call: toHex(context.requestToken), number: context.firstAttempt },
    },
  );
  switch (result.kind) {
    case "gone":
    case "unknown":
    case "unavailable":
      throw failureOf(result);
    default:
      return plan.reply(result);
  }
}

/** Returns the ledger's table. While that is being created, the request waits as it does for a failed partition. */
function findLedger(deps: PipelineDeps, { trace, deadline, span, permit }: DispatchContext): Promise<TableDefinition> {
  const isFirst = deps.catalog.find(ledgerTableName) === undefined;
  const creation = isFirst ? span?.child("control plane", { operation: "CreateTable" }) : undefined;
  const ledger = ensureSystemTable(deps, { definition: ledgerDefinition }, { trace, deadline });
  if (!isFirst) return ledger;
  const evicted = (): Error => overloadError("this one waited for the ledger of transactions, and then found no room");
  return withoutPermit(permit, ledger, evicted).finally(() => creation?.end());
}

export async function executeTransactGet(
  deps: PipelineDeps,
  plan: TransactGetPlan,
  context: DispatchContext,
): Promise<string> {
  const { random } = deps;
  const clock = requestClock(deps.clock, context.permit);
  const read = (command: TransactGetPlan["parts"][number], until: number): Promise<DeliveryResult> =>
    promised<DispatchResult>((done) => {
      const step = { ...context, deadline: until, requestToken: noToken, firstAttempt: 0 };
      deps.dispatcher.read(command, command.position.token, step, done);
    });
  const result = await readTransaction({ clock, random, read }, plan.parts, context.deadline);
  switch (result.kind) {
    case "gone":
    case "unknown":
    case "unavailable":
      throw failureOf(result);
    default:
      return plan.reply(result);
  }
}

/** Returns the transaction ID: derived from the client token if there is one, otherwise the request's own token. */
function idOf(
  deps: PipelineDeps,
  ledger: TableDefinition,
  { clientToken }: TransactWritePlan,
  { requestToken }: DispatchContext,
): Uint8Array {
  if (clientToken === undefined) return requestToken;
  const digest = hash("sha256", `${deps.parseContext.accountId}\n${tokenInGeneration(ledger, clientToken)}`, "buffer");
  return Uint8Array.from(digest.subarray(0, idBytes));
}
