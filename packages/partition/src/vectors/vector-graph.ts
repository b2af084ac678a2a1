// A graph in which each vector links to some that are near it, so that a search walks to the nearest and need not
// compare all: a hierarchical navigable small world (HNSW; Malkov and Yashunin, 2016). Every row (vector) is in the
// lowest layer and one in 16 of each layer in the next; a search descends from the top, so its first steps are long.
//
// The graph knows row numbers only. Linking a row is expensive, so a row that is new or has changed waits in
// `unlinked`, where searches find it, until the owner has time for `linkNext`. A deleted row stays as a waypoint until
// its number is used again. Invariant: a link in a layer leads to a row that has a list of links in that layer.
import { GraphWalk, type Goal, type Layer, type RankedRow, type RowRanker } from "./graph-walk.ts";

/** Links that a row gets in each of its layers when it is linked, at most; later rows may add as many again. */
const linksPerRow = 16;
/** Width of the walk that finds a row's neighbours. */
const linkingWidth = 64;

export class VectorGraph {
  readonly #rankerFrom: (row: number) => RowRanker;
  readonly #layers: Layer[] = [];
  /** A row of the top layer. */
  #entry = 0;
  readonly #unlinked = new Set<number>();

  constructor(rankerFrom: (row: number) => RowRanker) {
    this.#rankerFrom = rankerFrom;
  }

  /** Rows that a walk may not reach. */
  get unlinked(): ReadonlySet<number> {
    return this.#unlinked;
  }

  /** Marks a row as new or as having another vector. */
  changed(row: number): void {
    this.#unlinked.add(row);
  }

  /** Links the rows that have waited longest, until their walks have compared `comparedMax` rows. */
  linkNext(comparedMax: number): void {
    let compared = 0;
    for (const row of this.#unlinked) {
      this.#unlinked.delete(row);
      compared += this.#link(row);
      if (compared >= comparedMax) return;
    }
  }

  /** Starts a walk of the lowest layer near its goal. At least one row must be linked. */
  walk(goal: Goal): GraphWalk {
    return new GraphWalk(this.#layers[0]!, this.#descend({ ...goal, accepts: () => true }, 0), goal);
  }

  /** Returns the row at which a walk of a level starts: the nearest that the layers above lead to. */
  #descend({ rank, width, accepts }: Goal, level: number): number {
    // A purely greedy descent, as in the paper, too often ends in a wrong cluster.
    const goal = { rank, width: Math.ceil(width / 4), accepts };
    let start = this.#entry;
    for (let above = this.#layers.length - 1; above > level; above--) {
      start = new GraphWalk(this.#layers[above]!, start, goal).finish()[0]?.row ?? start;
    }
    return start;
  }

  #link(row: number): number {
    const goal: Goal = { rank: this.#rankerFrom(row), width: linkingWidth, accepts: (other) => other !== row };
    const top = levelOf(row);
    let start = this.#descend(goal, top);
    let compared = 0;
    for (const layer of this.#layers.slice(0, top + 1).toReversed()) {
      const walk = new GraphWalk(layer, start, goal);
      const near = walk.finish();
      bypass(layer, row);
      layer[row] = this.#spread(near, linksPerRow);
      for (const neighbour of layer[row]) this.#linkBack(layer, neighbour, row);
      start = near[0]?.row ?? start;
      compared += walk.compared;
    }
    while (this.#layers.length <= top) {
      const layer: Layer = [];
      layer[row] = [];
      this.#layers.push(layer);
      this.#entry = row;
    }
    return compared;
  }

  /**
   * Adds a reverse link. A list that overflows is cut by at least a quarter, so that pruning is not needed each time.
   */
  #linkBack(layer: Layer, from: number, to: number): void {
    const links = layer[from]!;
    if (links.includes(to) || links.push(to) <= 2 * linksPerRow) return;
    const rank = this.#rankerFrom(from);
    const near = links.map((row) => ({ row, rank: rank(row) })).toSorted((left, right) => left.rank - right.rank);
    layer[from] = this.#spread(near, 1.5 * linksPerRow);
  }

  /**
   * Chooses links in different directions among rows that come nearest first: a row is passed over if it is nearer to
   * one that is chosen already. Links to the nearest alone would never lead out of a cluster.
   */
  #spread(near: readonly RankedRow[], countMax: number): number[] {
    const chosen: number[] = [];
    const rankers: RowRanker[] = [];
    for (const { row, rank } of near) {
      if (rankers.some((fromChosen) => fromChosen(row) < rank)) continue;
      if (chosen.push(row) === countMax) break;
      rankers.push(this.#rankerFrom(row));
    }
    return chosen;
  }
}

/** Unlinks a row and links its neighbours to each other, so that paths through it stay connected. */
function bypass(layer: Layer, row: number): void {
  const neighbours = layer[row] ?? [];
  neighbours.forEach((neighbour, position) => {
    const links = layer[neighbour]!.filter((other) => other !== row);
    const next = neighbours[(position + 1) % neighbours.length]!;
    if (next !== neighbour && !links.includes(next) && links.length < 2 * linksPerRow) links.push(next);
    layer[neighbour] = links;
  });
}

/** Returns the highest layer of a row. A hash replaces randomness, so that the same writes build the same graph. */
function levelOf(row: number): number {
  return Math.clz32(Math.imul(row + 1, 0x9e3779b1)) >> 2;
}
