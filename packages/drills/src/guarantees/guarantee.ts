// A consistency guarantee of the database, and whether it held during a drill. check-guarantees.ts checks them.

export interface Guarantee {
  readonly name: "reads and writes are linearizable" | "transactions are serializable";
  /** "unknown": the checker reached its step limit. */
  readonly result: "held" | "violated" | "unknown";
  readonly message: string;
  /** SVG timelines of the counterexamples. */
  readonly pictures: readonly string[];
}
