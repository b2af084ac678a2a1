// Stage 5, shrink: reduces the faults of a failed run to those that the failure needs.

/**
 * Returns a minimal subset for which `fails` is true, or undefined if it is not true for all faults together. `likely`
 * is tried alone first. The rest is delta debugging: about log n runs for each fault that is needed.
 */
export async function shrink<Fault>(
  faults: readonly Fault[], likely: Fault, fails: (subset: readonly Fault[]) => Promise<boolean>,
): Promise<readonly Fault[] | undefined> {
  const minimal = async (part: readonly Fault[], kept: readonly Fault[]): Promise<readonly Fault[]> => {
    if (part.length === 1) return part;
    const middle = Math.floor(part.length / 2);
    const [first, second] = [part.slice(0, middle), part.slice(middle)];
    if (await fails([...kept, ...first])) return minimal(first, kept);
    if (await fails([...kept, ...second])) return minimal(second, kept);
    const needed = await minimal(first, [...kept, ...second]);
    return [...needed, ...await minimal(second, [...kept, ...needed])];
  };
  if (await fails([likely])) return [likely];
  return faults.length > 1 && await fails(faults) ? minimal(faults, []) : undefined;
}
