// Checks what the clients had seen by a given time, with the simulator's checkers: each item must be linearizable, an
// eventual read must return a state that its item has had, and the load's transactions must be strictly serializable.
import { exactSecondsText } from "@azimuth/foundation/text/durations.ts";
import { countText } from "@azimuth/foundation/text/words.ts";
import { explainAsSvg } from "@azimuth/history/explain-svg.ts";
import { explainAsText } from "@azimuth/history/explain-text.ts";
import type { Operation } from "@azimuth/history/history.ts";
import { checkLinearizable } from "@azimuth/history/linearizable.ts";
import { checkListAppend } from "@azimuth/history/list-append.ts";
import type { Verdict } from "@azimuth/history/verdict.ts";
import { between, type Recording } from "../recording/recording.ts";
import { tableName } from "../run/requests.ts";
import { itemHistories, listHistory, type ItemHistory } from "./histories.ts";
import { modelFor, type ItemOperation } from "./item-model.ts";
import { KnownTables } from "./known-tables.ts";

export interface RunVerdict {
  readonly at: number;
  readonly verdict: Verdict["verdict"];
  readonly sentences: readonly string[];
  /** Whether nothing was violated only because there was no call to check. */
  readonly isEmpty?: boolean;
  /** The smallest counter-example, and when the last of its calls ended. */
  readonly proof?: { readonly svg: string; readonly text: string; readonly at: number };
}

/** The search limit for each item, so that a verdict takes seconds at most. */
const stepsMax = 300_000;
/** The most transactions without a response that are followed up for each item. Each costs a search. */
const openTransactionsMax = 8;

export function checkRun(recording: Recording, at: number): RunVerdict {
  const { verdicts, sentences } = checkHistories(recording, at);
  const broken = between(recording.notes, 0, at).find(({ kind }) => kind === "broken");
  if (broken !== undefined) {
    sentences.unshift(`At ${exactSecondsText(broken.at)} an invariant was violated: ${broken.text}.`);
  }
  const [smallest] = verdicts
    .flatMap(({ anomalies }) => anomalies)
    .toSorted((one, other) => one.operations.length - other.operations.length);
  if (smallest === undefined) {
    const isUndecided = verdicts.some(({ verdict }) => verdict === "unknown");
    if (broken !== undefined) return { at, verdict: "violated", sentences };
    return { at, verdict: isUndecided ? "unknown" : "ok", sentences, isEmpty: verdicts.length === 0 };
  }
  const endedAt = Math.max(0, ...smallest.operations.map(({ returnTime }) => returnTime).filter(Number.isFinite));
  const proof = { svg: explainAsSvg(smallest), text: explainAsText(smallest), at: endedAt };
  return { at, verdict: "violated", sentences: [smallest.explanation, ...sentences], proof };
}

function checkHistories(recording: Recording, at: number): { verdicts: Verdict[]; sentences: string[] } {
  const tables = new KnownTables(recording, at);
  const { histories: all, partialReads } = itemHistories(recording, at, tables);
  const ofLists = listHistory(recording, at);
  const isList = ({ name }: ItemHistory): boolean => ofLists.length > 0 && /^list-\d+-\d+$/.test(name);
  const items = withSeenTransactions(all.filter((item) => !isList(item)));
  const verdicts = items.map(checkItem);
  const calls = (kind: "strong" | "eventual"): number =>
    new Set(items.flatMap((item) => item[kind].map(({ id }) => id))).size;
  const sentences = [
    `Checked: ${countText(calls("strong"), "call")} that wrote or strongly read ${countText(items.length, "item")}.`,
  ];
  if (calls("eventual") > 0) {
    sentences.push(`Checked: ${countText(calls("eventual"), "eventual read")}, which may be stale but not fabricated.`);
  }
  for (const { name } of items.filter((_, position) => verdicts[position]?.verdict === "unknown")) {
    sentences.push(`Not decided: ${name}, because too many of its calls overlap. Spread the calls over more items.`);
  }
  if (all.some((item) => isList(item) && item.strong.some(({ isPure }) => !isPure))) {
    sentences.push("Left out: the load's transactions, because their lists were also written by hand.");
  } else if (ofLists.length > 0 && !tables.leftOut.has(tableName)) {
    verdicts.push(checkListAppend(ofLists));
    sentences.push(`Checked: ${countText(ofLists.length, "transaction")} of the load.`);
  }
  if (partialReads > 0) {
    sentences.push(
      `Left out: ${countText(partialReads, "read")} without whole items, such as a projection or a count.`,
    );
  }
  for (const [name, reason] of tables.leftOut) sentences.push(`Left out: the table ${name}, because it ${reason}.`);
  return { verdicts, sentences };
}

/**
 * Connects the parts of each transaction without a response, because items are checked one by one. If a call on one
 * item cannot be explained without the transaction, then all of its parts had taken effect when that call returned.
 */
function withSeenTransactions(items: readonly ItemHistory[]): readonly ItemHistory[] {
  const witnessById = new Map<number, Operation>();
  for (const item of items) {
    const check = (strong: ItemOperation[]): Verdict => checkItem({ ...item, strong, eventual: [] });
    const open = item.transacted.filter(({ outcome }) => outcome === "unknown");
    if (open.length === 0 || check(item.strong).verdict !== "ok") continue;
    for (const { id } of open.slice(0, openTransactionsMax)) {
      const witness = check(item.strong.filter((other) => other.id !== id)).anomalies[0]?.culprit;
      if (witness && witness.returnIndex < (witnessById.get(id)?.returnIndex ?? Infinity)) witnessById.set(id, witness);
    }
  }
  const settled = (part: ItemOperation): ItemOperation => {
    const witness = witnessById.get(part.id);
    if (witness === undefined) return part;
    const { returnIndex, returnTime } = witness;
    return { ...part, process: `${part.process}, seen by ${witness.process}`, outcome: "ok", returnIndex, returnTime };
  };
  return items.map((item) => ({ ...item, strong: item.strong.map(settled) }));
}

function checkItem({ strong, eventual }: ItemHistory): Verdict {
  const check = (operations: readonly ItemOperation[]): Verdict => {
    const sorted = withoutUnseenWrites(operations).toSorted((one, other) => one.id - other.id);
    return checkLinearizable(sorted, modelFor(operations), { stepsMax });
  };
  const verdict = check(strong);
  if (verdict.verdict !== "ok" || eventual.length === 0) return verdict;
  // An eventual read may return anything that a strong read could if it had begun before all other calls.
  return check([...strong, ...eventual.map((read) => ({ ...read, invokeIndex: -1 }))]);
}

/**
 * Drops the writes that no call can have observed. A plain write is valid in every state, so one that began after all
 * other kinds of calls had returned can go at the end of any order. The load "one hot item" consists of such writes.
 */
function withoutUnseenWrites(operations: readonly ItemOperation[]): readonly ItemOperation[] {
  const seenUntil = operations
    .filter(({ f, outcome }) => f !== "write" && outcome !== "failed")
    .reduce((last, { returnIndex }) => Math.max(last, returnIndex), -1);
  return operations.filter(({ invokeIndex }) => invokeIndex <= seenUntil);
}
