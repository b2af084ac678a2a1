// Sends the puts of a BatchWriteItem of `azimuth import`, many with each log entry. Each put takes effect at most once,
// and succeeds only when the global indexes have its item.
import { promised } from "@azimuth/cluster/client/outcomes.ts";
import { newIdentity } from "@azimuth/cluster/client/request-identity.ts";
import type { DispatchContext, DispatchResult } from "@azimuth/cluster/delivery/dispatch.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { bulkBatches } from "@azimuth/operations/transfers/bulk-batches.ts";
import {
  mergePuts,
  sortedByPartition,
  type ImportWrite,
  type ImportWriteOutcome,
} from "@azimuth/operations/transfers/import-write.ts";
import type { PipelineDeps } from "../pipeline-deps.ts";

const notIndexed: DispatchResult = { kind: "unknown", reason: "an index does not keep up" };

/** Returns the result of each put, in their order. */
export async function sendImportWrites(
  { dispatcher, partitionFor, random }: PipelineDeps,
  puts: readonly ImportWrite[],
  tables: readonly TableDefinition[],
  context: DispatchContext,
): Promise<readonly DispatchResult[]> {
  const resultByPut = new Map<ImportWrite, DispatchResult>();
  const send = async (batch: readonly ImportWrite[]): Promise<void> => {
    // A repeated request may be divided differently, so it must not find the idempotency records of this one.
    const own = { ...context, requestToken: newIdentity(random).token, firstAttempt: 0 };
    const reply = await promised<DispatchResult>((done) => dispatcher.write(mergePuts(batch), own, done));
    const [count, result] = interpret(reply, batch.length);
    for (const put of batch.slice(0, count)) resultByPut.set(put, result);
    // The partition has split, or needs an entry for each item.
    await Promise.all(batch.slice(count).map((put) => send([put])));
  };
  await Promise.all(
    sortedByPartition(puts, partitionFor).map(async (group) => {
      const table = tables.find(({ tableId }) => tableId === group[0]?.tableId);
      for (const batch of bulkBatches(group, ({ item }) => item.length, table)) await send(batch);
    }),
  );
  return puts.map((put) => resultByPut.get(put) as DispatchResult);
}

/** Returns for how many of the items that were sent a reply holds, from the first on, and their result. */
function interpret(reply: DispatchResult, sent: number): readonly [count: number, result: DispatchResult] {
  if (reply.kind !== "ok") return [sent, reply];
  const { stored = 1, refused }: ImportWriteOutcome = reply.outcome;
  if (refused !== undefined) return [1, reply];
  return stored === 0 ? [sent, notIndexed] : [stored, { ...reply, outcome: { units: 0 } }];
}
