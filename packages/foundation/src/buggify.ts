// A door by which the simulator forces rare legal paths. Where code has such a path beside the usual one (a
// smaller batch, a snapshot instead of appends, a lost answer), it asks here whether to take it. The
// simulator activates some of these sites for a run and lets each fire now and then, so that paths which need
// an unlikely schedule are taken in every batch of seeds. Sites are always compiled in. In production no
// decider is set, so a site is one comparison and never fires.
//
// A site must be correct whenever it fires: it may cost time, never correctness. Its name is a constant
// sentence, used once (packages/simulation/src/faults/seeded-buggify.ts lists them).

let decide: ((site: string) => boolean) | undefined;

/** Whether to take the rare path called `site` this time. */
export function buggify(site: string): boolean {
  return decide !== undefined && decide(site);
}

/** `by` decides from now on; undefined ends it. For the simulator and tests only. */
export function setBuggifyDecider(by: ((site: string) => boolean) | undefined): void {
  decide = by;
}
