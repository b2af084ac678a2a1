// Memoizes a pure function of a string, for strings that clients send repeatedly, such as a header or a list of names.
// The cache is bounded: it is cleared when it is full, and long strings are not cached.

const textsMax = 200;
const textLengthMax = 500;

export function remembering<Result>(compute: (text: string) => Result): (text: string) => Result {
  const known = new Map<string, { readonly text: string; readonly result: Result }>();
  let last: { readonly text: string; readonly result: Result } | undefined;
  return (text) => {
    // Comparing with the last string is cheaper than hashing a new one.
    if (last?.text === text) return last.result;
    if (text.length > textLengthMax) return compute(text);
    last = known.get(text);
    if (last === undefined) {
      if (known.size >= textsMax) known.clear();
      known.set(text, (last = { text, result: compute(text) }));
    }
    return last.result;
  };
}
