// Measures the recall of walks over a vector graph, and tunes their width (the number of candidates kept; `ef` in
// HNSW). No single width is right: text embeddings need a narrow walk, while among random vectors even a wide one
// misses much. So some searches run both ways, by a walk and by exact comparison. Every search does until a round of
// checks has reached the target recall.
import type { Ranked } from "@azimuth/operations/vectors/nearest.ts";

/** The share of the true nearest neighbours that walks must find. */
const recallMin = 0.98;
const widthMin = 128;
const checksPerRound = 20;
/** Searches per check while the last round reached the target recall. */
const searchesPerCheck = 50;

export class RecallGauge {
  #width = widthMin;
  #isTrusted = false;
  #searches = 0;
  #recalls: number[] = [];

  get width(): number {
    return this.#width;
  }

  /** Counts a search, and returns whether it should run both ways. */
  wantsCheck(): boolean {
    return !this.#isTrusted || ++this.#searches % searchesPerCheck === 0;
  }

  /** Records both results of a search, nearest first. Rows at equal distance are interchangeable. */
  record(width: number, walked: readonly Ranked[], exact: readonly Ranked[]): void {
    const farthest = exact.at(-1);
    if (width !== this.#width || farthest === undefined) return;
    this.#recalls.push(walked.filter(({ rank }) => rank <= farthest.rank).length / exact.length);
    if (this.#recalls.length < checksPerRound) return;
    const recall = this.#recalls.reduce((sum, each) => sum + each) / checksPerRound;
    this.#recalls = [];
    this.#isTrusted = recall >= recallMin;
    if (!this.#isTrusted) this.#width *= 2;
    // Otherwise each unlucky round would make all later searches more expensive.
    else if (recall === 1) this.#width = Math.max(widthMin, Math.floor(0.9 * this.#width));
  }
}
