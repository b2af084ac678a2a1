// The type of a "debt" in a drill's verdict: a promise that the database makes to every application, such as "no
// acknowledged write is lost", and whether it was kept during the drill. judge-guarantees.ts finds that out.

export interface Guarantee {
  readonly promise: string;
  /** "unknown": there was too much to judge, or nothing. */
  readonly verdict: "kept" | "broken" | "unknown";
  readonly sentence: string;
  /** SVG pictures of the proofs that it was broken. */
  readonly pictures: readonly string[];
}
