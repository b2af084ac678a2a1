// The identity and the fix of each problem that both the timed scenarios and the scenario `calls` can find. One bug
// thus has one key, whichever has found it.
import { canonical, keyOf, type Item } from "@azimuth/harness/data/item.ts";
import type { RequestPart } from "@azimuth/harness/data/request-parts.ts";
import {
  ownConditionFix, retriedDeleteFix, retriedUpdateFix, staleIndexFix, unprocessedFix,
} from "@azimuth/problems/advice/fixes.ts";
import type { Diagnosis } from "./problem-kinds.ts";

export type Cause = Omit<Diagnosis, "places">;

export interface NamedCall {
  readonly operation: string;
  readonly tables: readonly string[];
  readonly parts: readonly RequestPart[];
}

interface Concealment {
  readonly route: string;
  readonly status: number;
  readonly service: string | undefined;
  readonly dependency?: string | undefined;
  /** False if the request has used the result of an earlier request's call. */
  readonly isOwnCall: boolean;
}

/** The SDK's own token covers only its own retries. */
export const requestIdText = "If users repeat the request, derive that token or id from the request's own id.";
const accumulating = /(?<![#:\w])(ADD\s|list_append\s*\()|[+-]/i;

export const causes = {
  earlyAcknowledgement: (route: string, { operation }: NamedCall): Cause => ({
    kind: "early-acknowledgement", subject: [route], detail: `The route responds before its ${operation} has ended.`,
    fix: `Respond only after DynamoDB has acknowledged the ${operation}, and with 503 if it fails.`,
  }),

  unprocessedItems: ({ operation, tables }: NamedCall, isWrite: boolean): Cause => ({
    kind: "unprocessed-items", subject: [operation, ...tables.toSorted()],
    fix: unprocessedFix(isWrite ? "UnprocessedItems" : "UnprocessedKeys"),
  }),

  ownCondition: ({ operation, tables }: NamedCall): Cause => ({
    kind: "own-condition", subject: tables.toSorted(),
    fix: operation === "DeleteItem" ? retriedDeleteFix : ownConditionFix,
  }),

  hiddenError({ route, status, service, dependency, isOwnCall }: Concealment): Cause {
    const call = isOwnCall ? "a call shown here" : `a call to ${dependency ?? "DynamoDB"}`;
    return status >= 400 ? {
      dependency, kind: "misleading-status", subject: [service, dependency, status],
      fix: `An error of ${call} ends as a ${status}, so no client tries again. On each route named above, pass ` +
        `the error on, and respond with 503. Keep ${status} for a call that has succeeded or has failed its condition.`,
    } : {
      dependency, kind: "hidden-error", subject: [route, dependency],
      fix: `The code goes on after an error of ${call}, and responds with ${status}. Let that error end the request ` +
        `with 503${isOwnCall ? "" : ", and cache no result of a failed call"}. If the fallback is intended, accept it.`,
    };
  },

  staleRead({ operation, tables, parts }: NamedCall, localIndexes: readonly { IndexName?: unknown }[] = []): Cause {
    const index = parts[0]?.members["IndexName"] as string | undefined;
    const isGlobal = index !== undefined && !localIndexes.some(({ IndexName }) => IndexName === index);
    return {
      kind: "stale-read", subject: [operation, ...tables.toSorted(), index],
      fix: !isGlobal ? `This ${operation} is eventually consistent. Set \`ConsistentRead\` to true for it.`
        : `This ${operation} reads the index ${index}. ${staleIndexFix} A list that must be current needs a ` +
          "table with the index's key. If users can bear the delay, accept the problem.",
    };
  },

  staleCopy: (route: string): Cause => ({
    kind: "stale-copy", subject: [route],
    fix: "The response comes from a copy that is updated later or never. Read the written item itself with " +
      "`ConsistentRead` when the copy lacks it, and let the copy's entries expire.",
  }),

  skippedRepetition: (route: string): Cause => ({
    kind: "skipped-repetition", subject: [route],
    fix: "The repetition takes an earlier write for proof that the request is complete. Make all its writes in one " +
      "`TransactWriteItems`, or write the item that marks it as done last.",
  }),

  partialRequest: (route: string): Cause =>
    ({ kind: "partial-request", subject: [route], fix: "Write the items of a request in one `TransactWriteItems`." }),

  duplicate(route: string, { table, keys }: { table: string; keys: readonly Item[] }, hasOwnId: boolean): Cause {
    const names = Object.keys(keys[0] ?? {})
      .filter((name) => new Set(keys.map((key) => canonical(keyOf(key, [name])))).size > 1);
    const source = hasOwnId ? "the request's own id" : "an idempotency key that the client sends";
    return {
      kind: "duplicate", subject: [route, table],
      fix: `The key \`${names.join("`, `")}\` of ${table} differs each time the write is repeated. Derive it from ` +
        `${source}, so that a repetition replaces the first item.`,
    };
  },

  appliedTwice: (write: NamedCall): Cause => ({
    kind: "applied-twice", subject: write.tables.toSorted(),
    fix: isAccumulating(write) ? `${retriedUpdateFix} ${requestIdText}`
      : "Each attempt of the request changes the item again. Store the request's id in the item with the change, " +
        "and respond with success without a write if the item already has that id.",
  }),

  unansweredError: (service: string | undefined): Cause => ({
    kind: "unanswered-error", subject: [service],
    fix: "The code that gets the error of this call sends no response. Respond with 503 there.",
  }),

  lastingErrors: (service: string | undefined): Cause => ({
    kind: "lasting-errors", subject: [service],
    fix: "The instance keeps a state from the time of the fault. Find the code that sends this response, and let " +
      "the condition that it tests expire, so that a later request tries again.",
  }),

  crash: (service: string | undefined, dependency?: string): Cause => ({
    kind: "crash", subject: [service, dependency], dependency,
    fix: "The process exited after an error. Catch every error of " +
      `${dependency === undefined ? "these calls" : `the client of ${dependency}, also one outside a request`}, ` +
      "and respond with 503.",
  }),
};

export function isAccumulating({ parts }: NamedCall): boolean {
  return parts.some(({ members }) => accumulating.test(String(members["UpdateExpression"] ?? "")));
}
