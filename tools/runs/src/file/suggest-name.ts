// Suggests the name that the author of a file may have meant.

/** The most edits of a misspelled name, and the share of its letters that they may be. */
const editsMax = 3;
const editedShareMax = 1 / 3;

/** Returns a clause such as `the closest is "p99Ms"`, or undefined if no name is similar. Case is ignored. */
export function suggestName(typed: string, names: readonly string[]): string | undefined {
  const limit = Math.min(editsMax, Math.ceil(typed.length * editedShareMax));
  const [closest] = names
    .filter((name) => Math.abs(name.length - typed.length) <= limit)
    .map((name) => ({ name, edits: editDistance(typed.toLowerCase(), name.toLowerCase()) }))
    .filter(({ edits }) => edits <= limit)
    .sort((one, other) => one.edits - other.edits);
  return closest && `the closest is "${closest.name}"`;
}

/** Returns the Levenshtein distance. */
function editDistance(one: string, other: string): number {
  let above = Array.from({ length: other.length + 1 }, (_, column) => column);
  for (let row = 0; row < one.length; row++) {
    const next = [row + 1];
    for (let column = 0; column < other.length; column++) {
      const replaced = above[column]! + (one[row] === other[column] ? 0 : 1);
      next.push(Math.min(replaced, above[column + 1]! + 1, next[column]! + 1));
    }
    above = next;
  }
  return above.at(-1)!;
}
