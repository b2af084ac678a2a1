// One request in the record of a run, with all its attempts. A built-in load records its own, and those of a user's
// application come from the routers' logs.

export interface RecordedRequest {
  readonly operation: string;
  readonly kind: "read" | "write" | "other";
  readonly tables: readonly string[];
  /** The items that it names, as far as they are known. */
  readonly items: readonly ItemKey[];
  readonly began: number;
  readonly ended: number;
  readonly hasSucceeded: boolean;
  readonly attempts: readonly RecordedAttempt[];
  /** The time for which the item that a read returned had been outdated; 0 if it was current. The load sets it. */
  stalenessMs: number;
  /** Present for a script's call that asks for a strongly consistent read. */
  readonly isConsistent?: true;
  /** Only the action of a script has these. Its operation is that of its first call. */
  readonly label?: string;
  readonly client?: number;
  readonly zone?: string;
  readonly error?: string | undefined;
}

export interface RecordedAttempt {
  readonly began: number;
  readonly ended: number;
  /** "completed" is any response that an SDK does not retry. */
  readonly outcome: "completed" | "throttled" | "error" | "timeout" | "disconnected";
}

export interface ItemKey {
  readonly table: string;
  /** The value of the partition key. */
  readonly key: string;
}

/** `inputText` returns the request's JSON, which only PartiQL needs. */
export function requestKindOf(operation: string, inputText: () => string): RecordedRequest["kind"] {
  if (/GetItems?$|^(Query|Scan|SearchVectors)$/.test(operation)) return "read";
  if (/Items?$/.test(operation)) return "write";
  if (!operation.includes("Execute")) return "other";
  return /"Statement":\s*"(\s|\\[nrt])*select/i.test(inputText()) ? "read" : "write";
}

/** Returns whether an error is the answer of an available database, and so no failure of its request. */
export function isRegularRejection(error: string): boolean {
  return /^(ConditionalCheckFailed|DuplicateItem|Transaction(Canceled|Conflict|InProgress))Exception$/.test(error);
}

export function hasSucceeded(request: RecordedRequest): boolean {
  return request.hasSucceeded;
}

export function wasThrottled({ attempts }: RecordedRequest): boolean {
  return attempts.some(({ outcome }) => outcome === "throttled");
}
