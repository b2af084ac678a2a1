// A hook for the simulator's coverage statistics. Code that reaches a rare and interesting state calls `probe` with the
// state's name, and a run counts the calls. `npm run sim -- --coverage` prints these counts, which show whether the
// tests reach the difficult states at all. In production no sink is set, so a probe costs one comparison. Probes must
// never influence what the program does.

let sink: ((name: string) => void) | undefined;

/** Records that the state called `name` was reached. Names are constant strings without variable parts. */
export function probe(name: string): void {
  if (sink !== undefined) sink(name);
}

/** Sets the function that receives probes, or removes it with undefined. Only the simulator and tests call this. */
export function setProbeSink(to: ((name: string) => void) | undefined): void {
  sink = to;
}
