// A finding: a probable bug in the application under test, with its fix and the requests that show it. The files of
// this folder are the detectors.

export const findingTypes = [
  "applied twice", "retry failed its own condition", "stale read", "lost update", "left unprocessed", "no back-off",
  "ignored page",
] as const;
export type FindingType = (typeof findingTypes)[number];

/** A request as a report shows it. */
export interface ShownRequest {
  readonly requestId: string;
  readonly client: string;
  /** The operation and attempt, for example "UpdateItem, attempt 2". */
  readonly what: string;
  /** The result, for example "applied, response lost". */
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
  /** The item's key as JSON; empty if the finding is not about one item. */
  readonly key: string;
  /** A description of what happened and why that is wrong. */
  readonly message: string;
  readonly fix: string;
  /** The evidence, ordered by start time. */
  readonly requests: readonly ShownRequest[];
}

/** A finding is ignored if it matches every field that the rule has. */
export interface IgnoreRule {
  readonly type?: FindingType | undefined;
  readonly table?: string | undefined;
  readonly attribute?: string | undefined;
}
