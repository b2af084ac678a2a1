// The type of a finding ("mistake") about the application under test, with its fix and the requests that show it. The
// files of this folder are the detectors; the reports print what they find.

export const findingTypes = [
  "applied twice", "retry failed its own condition", "stale read", "lost update", "left unprocessed", "no back-off",
  "ignored page",
] as const;
export type FindingType = (typeof findingTypes)[number];

/** A request as a report shows it. */
export interface ShownRequest {
  readonly requestId: string;
  readonly client: string;
  /** In a few words: "UpdateItem, attempt 2". */
  readonly what: string;
  /** What became of it: "done, but its answer was lost". */
  readonly end: string;
  /** Milliseconds since 1970, with a fraction. */
  readonly began: number;
  readonly ended: number;
}

export interface Finding {
  readonly type: FindingType;
  /** "error": it certainly happened and changed data. "warning": it only looks suspicious. */
  readonly level: "error" | "warning";
  readonly table: string;
  /** The attributes concerned; empty if the finding is about a whole item or request. */
  readonly attributes: readonly string[];
  /** As in the record; empty when it is not about one item. */
  readonly key: string;
  /** What happened and why that is wrong, in a sentence or two. */
  readonly message: string;
  readonly fix: string;
  /** In the order in which they began. */
  readonly requests: readonly ShownRequest[];
}
