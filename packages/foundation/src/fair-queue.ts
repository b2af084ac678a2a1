// A queue of several flows, such as the requests of different partitions, which take turns. A long flow therefore
// delays another by one entry at most. The owner chooses which end of a flow is served.

export class FairQueue<Flow, Entry> {
  /** The flows that have entries, in the order of their turns. */
  readonly #entriesByFlow = new Map<Flow, Entry[]>();
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Returns the flows that have entries, beginning with the one whose turn it is. */
  flows(): IterableIterator<Flow> {
    return this.#entriesByFlow.keys();
  }

  /** Returns the entries of a flow, oldest first. */
  entriesOf(flow: Flow): readonly Entry[] {
    return this.#entriesByFlow.get(flow) ?? [];
  }

  add(flow: Flow, entry: Entry): void {
    const entries = this.#entriesByFlow.get(flow);
    if (entries === undefined) this.#entriesByFlow.set(flow, [entry]);
    else entries.push(entry);
    this.#length++;
  }

  /** Removes an entry of a flow, and ends that flow's turn. */
  take(flow: Flow, end: "oldest" | "newest" = "oldest"): Entry | undefined {
    const entries = this.#entriesByFlow.get(flow);
    if (entries === undefined) return undefined;
    this.#entriesByFlow.delete(flow);
    if (entries.length > 1) this.#entriesByFlow.set(flow, entries);
    this.#length--;
    return end === "oldest" ? entries.shift() : entries.pop();
  }

  /** Removes and returns the chosen entries of all flows. */
  remove(isChosen: (entry: Entry) => boolean): readonly Entry[] {
    const removed: Entry[] = [];
    for (const [flow, entries] of this.#entriesByFlow) {
      const kept: Entry[] = [];
      for (const entry of entries) (isChosen(entry) ? removed : kept).push(entry);
      if (kept.length === 0) this.#entriesByFlow.delete(flow);
      else this.#entriesByFlow.set(flow, kept);
    }
    this.#length -= removed.length;
    return removed;
  }
}
