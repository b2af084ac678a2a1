// Sorts what the clients had seen by a given time into histories for the consistency checkers: one for each item, and
// one for the load generator's transactions on lists. A call that is still open has an unknown outcome.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Operation, Outcome } from "@azimuth/history/history.ts";
import { between, endOf, isOfLoad, type Call, type Recording } from "../recording/recording.ts";
import { listSteps } from "../run/list-requests.ts";
import { textAt } from "../run/requests.ts";
import { valueOf, type ItemOperation } from "./item-model.ts";
import { isPartialRead, itemReads } from "./item-reads.ts";
import { itemWrites } from "./item-writes.ts";
import { itemName, type ItemPlace, type KnownTables } from "./known-tables.ts";

export interface ItemHistory extends ItemPlace {
  readonly name: string;
  /** The writes and strong reads. */
  readonly strong: ItemOperation[];
  readonly eventual: ItemOperation[];
  /** The writes that are parts of transactions. */
  readonly transacted: Operation[];
}

const isOnLists = (call: Call): boolean => isOfLoad(call) && call.request.operation.startsWith("Transact");

export function listHistory(recording: Recording, at: number): readonly Operation[] {
  return between(recording.calls, 0, at)
    .filter(isOnLists)
    .map((call) => {
      const end = knownEnd(call, at);
      const response: unknown = end?.outcome === "ok" ? JSON.parse(end.body) : undefined;
      const steps = listSteps(call.request, response);
      const frame = frameOf(call, end === undefined ? "unknown" : end.outcome === "ok" ? "ok" : "failed");
      return { ...frame, key: undefined, f: "txn", input: steps, output: response && steps };
    });
}

/** Also counts the reads that the histories lack because they returned no whole items. */
export function itemHistories(recording: Recording, at: number, tables: KnownTables) {
  const historyByItem = new Map<string, ItemHistory>();
  const historyOf = ({ table, key }: ItemPlace): ItemHistory => {
    const id = `${table.tableId}/${toHex(key)}`;
    const history = historyByItem.get(id) ?? {
      table,
      key,
      name: itemName({ table, key }),
      strong: [],
      eventual: [],
      transacted: [],
    };
    historyByItem.set(id, history);
    return history;
  };
  const calls = between(recording.calls, 0, at)
    .filter((call) => !isOnLists(call))
    .map((call) => ({ call, end: knownEnd(call, at), plan: tables.plan(call.request) }));
  const tokens = between(recording.ownCalls, 0, at).map(({ request }) => textAt(request.input, "ClientRequestToken"));
  for (const { call, end, plan } of calls) {
    if (plan === undefined) {
      if (end?.outcome !== "rejected") tables.maybeLeaveOut(call.request);
      continue;
    }
    // Only one of the calls that share a ClientRequestToken is executed, and the responses do not say which.
    const token = plan.kind === "transact-write" ? plan.clientToken : undefined;
    const isRepeated = token !== undefined && tokens.indexOf(token) !== tokens.lastIndexOf(token);
    for (const write of itemWrites(tables, plan, isRepeated ? undefined : end)) {
      const { name, strong, transacted } = historyOf(write);
      const { f, input, output, effect, outcome } = write;
      strong.push({ ...frameOf(call, outcome), key: name, f, input, output, effect, isPure: outcome === "refused" });
      if (plan.kind === "transact-write") transacted.push(...strong.slice(-1));
    }
  }
  const written = [...historyByItem.values()];
  let partialReads = 0;
  for (const { call, end, plan } of calls) {
    if (plan === undefined || end?.outcome !== "ok") continue;
    const response: unknown = JSON.parse(end.body);
    if (isPartialRead(tables, plan, response)) partialReads++;
    for (const read of itemReads(tables, plan, response, written)) {
      const { name, strong, eventual, transacted } = historyOf(read);
      const reads = read.isStrong ? strong : eventual;
      // An index may show an item under its old and its new key; the checker takes each call once.
      if (reads.at(-1)?.id === call.order) continue;
      const output = valueOf(read.table, read.item);
      // Query and Scan are read-committed: until a transaction is acknowledged they may show what was before it.
      const open = plan.kind === "range-read" ? transacted.filter(({ returnIndex }) => returnIndex > call.order) : [];
      const invokeIndex = Math.min(call.order, ...open.map((part) => part.invokeIndex));
      reads.push({
        ...frameOf(call, "ok"),
        invokeIndex,
        key: name,
        f: "read",
        input: undefined,
        output,
        isPure: true,
        effect: (state) => ({ after: state, fits: state.value === output }),
      });
    }
  }
  const histories = [...historyByItem.values()].filter(({ table }) => !tables.leftOut.has(table.name));
  return { histories, partialReads };
}

function knownEnd(call: Call, at: number): Call["end"] {
  const end = endOf(call, at);
  return end?.outcome === "unknown" || end?.error === "TransactionInProgressException" ? undefined : end;
}

/** Returns the caller and the times of a call. A user's calls may overlap, so each counts as its own process. */
function frameOf(call: Call, outcome: Outcome): Omit<Operation, "key" | "f" | "input" | "output"> {
  const end = outcome === "unknown" ? undefined : call.end;
  return {
    id: call.order,
    outcome,
    process: isOfLoad(call) && end !== undefined ? call.client : `${call.client} (call ${call.id + 1})`,
    invokeIndex: call.order,
    invokeTime: call.at,
    returnIndex: end?.order ?? Infinity,
    returnTime: end?.at ?? Infinity,
  };
}
