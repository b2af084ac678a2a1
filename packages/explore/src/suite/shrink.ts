// Stage 5, shrink: reduces the faults of a failed run to those that the failure needs.

type Fails<Fault> = (subset: readonly Fault[]) => Promise<boolean>;

/**
 * Returns a minimal subset for which `fails` is true, or undefined if it is not true for all faults together. `likely`
 * is tried alone first.
 */
export async function shrink<Fault>(
  faults: readonly Fault[], likely: Fault, fails: Fails<Fault>,
): Promise<readonly Fault[] | undefined> {
  if (await fails([likely])) return [likely];
  return faults.length > 1 && await fails(faults) ? reduce(faults, fails) : undefined;
}

/** Delta debugging of faults that fail together with `kept`. It takes about log n runs for each one that is needed. */
export async function reduce<Fault>(
  faults: readonly Fault[], fails: Fails<Fault>, kept: readonly Fault[] = [],
): Promise<readonly Fault[]> {
  if (faults.length === 1) return faults;
  const middle = Math.floor(faults.length / 2);
  const [first, second] = [faults.slice(0, middle), faults.slice(middle)];
  if (await fails([...kept, ...first])) return reduce(first, fails, kept);
  if (await fails([...kept, ...second])) return reduce(second, fails, kept);
  const needed = await reduce(first, fails, [...kept, ...second]);
  return [...needed, ...await reduce(second, fails, [...kept, ...needed])];
}
