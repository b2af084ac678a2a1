// The result of one of a drill's assertions. assertions.ts checks them.

export interface AssertionResult {
  /** For example "no findings". */
  readonly name: string;
  readonly result: "passed" | "failed" | "untested";
  /** The measured value, or the reason why there is none. */
  readonly actual: string;
}
