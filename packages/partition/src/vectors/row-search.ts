// Finds the nearest among the vectors that a partition has in memory, in the cheaper of two ways: it compares all, or
// it walks their graph. A walk is only taken where it promises to compare a small share of the rows, so a filter that
// few rows pass, or vectors for which the gauge asks too wide a walk, get an exact search.
//
// A search is a generator that yields after every few milliseconds of computing. Rows may change while it pauses.
import { Nearest, type Ranked } from "@azimuth/operations/vectors/nearest.ts";
import type { VectorSearch } from "@azimuth/operations/vectors/vector-search.ts";
import { filteredFirstFrom, unlinkedShareMax, walkedShareMax } from "../limits.ts";
import type { Goal } from "./graph-walk.ts";
import type { VectorGraph } from "./vector-graph.ts";
import type { RowRange, VectorRows } from "./vector-rows.ts";

export interface RowsFound {
  readonly way: "exact" | "graph";
  readonly nearest: readonly Ranked[];
}

interface Wanted extends Goal {
  readonly topK: number;
}

/** Rows that a walk compares for each that it keeps, roughly. */
const comparedPerKept = 8;
/** Rows sampled to estimate the share that passes a filter. */
const sampledRows = 100;

/** Searches the rows whose keys are in `range`, or all rows if it is undefined. */
export function* searchRows(
  rows: VectorRows, search: VectorSearch, range: RowRange | undefined,
): Generator<void, RowsFound> {
  const { graph, gauge } = rows;
  const wanted: Wanted = {
    rank: rows.ranker(search.rank), accepts: rows.filter(search.accepts, range), width: gauge.width, topK: search.topK,
  };
  const mayWalk = graph !== undefined && isWorthWalking(rows, graph, wanted);
  const walked = mayWalk ? yield* walkGraph(rows, graph, wanted) : undefined;
  if (walked?.length === search.topK && !gauge.wantsCheck()) return { way: "graph", nearest: walked };
  const filtersFirst = range !== undefined || search.definition.dimensions >= filteredFirstFrom;
  const nearest = new Nearest(search.topK);
  for (let from = 0; from < rows.length; from += rows.rowsPerSlice) {
    if (from > 0) yield;
    compareFrom(rows, from, wanted, filtersFirst, nearest);
  }
  if (walked !== undefined) gauge.record(wanted.width, walked, nearest.all());
  return { way: "exact", nearest: nearest.all() };
}

function isWorthWalking(rows: VectorRows, graph: VectorGraph, { accepts, width }: Wanted): boolean {
  if (graph.unlinked.size >= unlinkedShareMax * rows.length) return false;
  if (rows.insistsOnGraph) return true;
  let passing = 0;
  for (let sample = 0; sample < sampledRows; sample++) {
    if (accepts(Math.floor((sample * rows.length) / sampledRows))) passing++;
  }
  return width * comparedPerKept <= walkedShareMax * rows.length * (passing / sampledRows);
}

/** Returns undefined if the walk became too long, as when no row near the query passes the filter. */
function* walkGraph(
  rows: VectorRows, graph: VectorGraph, wanted: Wanted,
): Generator<void, readonly Ranked[] | undefined> {
  // Copied first: a row that is linked while the walk pauses may be linked where the walk has already been.
  const candidates = new Set(graph.unlinked);
  const walk = graph.walk(wanted);
  for (let pauseAt = rows.rowsPerSlice; walk.step();) {
    if (walk.compared > walkedShareMax * rows.length && !rows.insistsOnGraph) return undefined;
    if (walk.compared < pauseAt) continue;
    pauseAt += rows.rowsPerSlice;
    yield;
  }
  for (const { row } of walk.finish()) candidates.add(row);
  const nearest = new Nearest(wanted.topK);
  let compared = 0;
  for (const row of candidates) {
    if (wanted.accepts(row)) nearest.offer({ rank: wanted.rank(row), key: rows.keyOf(row) });
    if (++compared % rows.rowsPerSlice === 0) yield;
  }
  return nearest.all();
}

function compareFrom(rows: VectorRows, from: number, wanted: Wanted, filtersFirst: boolean, nearest: Nearest): void {
  const to = Math.min(from + rows.rowsPerSlice, rows.length);
  for (let row = from; row < to; row++) {
    if (filtersFirst && !wanted.accepts(row)) continue;
    const rank = wanted.rank(row);
    if (nearest.mayTake(rank) && (filtersFirst || wanted.accepts(row))) nearest.offer({ rank, key: rows.keyOf(row) });
  }
}
