// The names of regions, and of the processes and zones in them. Users see the names in the first region as they are
// (`node-1`, `az-2`), and those in a further region with its name in front (`us-west-2/node-1`).

export const regionsMax = 6;

const regionPattern = /^[a-z]{2,4}(-[a-z]+)+-\d{1,2}$/;

/** Returns whether the text has the form of an AWS region's name. No process or zone has such a name. */
export function isRegionName(text: string): boolean {
  return regionPattern.test(text);
}

/** Splits the value of `--regions`. */
export function regionsIn(text: string): readonly string[] {
  return text.split(",").map((name) => name.trim());
}

/** Returns an error message if the list is not valid as the regions of a cluster. */
export function checkRegions(regions: readonly string[]): string | undefined {
  const malformed = regions.find((region) => !isRegionName(region));
  if (malformed !== undefined) return `"${malformed}" is not the name of a region, such as us-east-1`;
  const repeated = regions.find((region, index) => regions.indexOf(region) !== index);
  if (repeated !== undefined) return `${repeated} occurs twice`;
  return regions.length > regionsMax ? `a cluster has at most ${regionsMax} regions` : undefined;
}

/** Returns the name by which users know a process or zone of `region`. */
export function qualifiedName(regions: readonly string[], region: string, name: string): string {
  return region === regions[0] ? name : `${region}/${name}`;
}

/** Splits `us-west-2/node-1`. A name without a region gives `region: undefined`. */
export function splitQualifiedName(text: string): { readonly region: string | undefined; readonly name: string } {
  const slash = text.indexOf("/");
  const region = text.slice(0, Math.max(0, slash));
  return isRegionName(region) ? { region, name: text.slice(slash + 1) } : { region: undefined, name: text };
}

/** Returns the region of a process or zone. It is empty if `regions` is, as in a cluster of one region. */
export function regionOf(regions: readonly string[], name: string): string {
  return splitQualifiedName(name).region ?? regions[0] ?? "";
}
