// The kinds of problem that a service can have, and the result of the rules that choose one.
import type { Place } from "@azimuth/problems/problem.ts";
import type { DrillProblem } from "./drill-problem.ts";

export interface Diagnosis {
  readonly kind: keyof typeof problemKinds;
  /** The routes, tables or services that distinguish it from other problems of its kind. They are its identity. */
  readonly subject: readonly (string | number | undefined)[];
  /** The name that replaces DEPENDENCY in the title; DynamoDB by default. */
  readonly dependency?: string | undefined;
  /** What the rule has seen besides the symptom, as sentences. */
  readonly detail?: string | undefined;
  readonly fix: string;
  readonly places: readonly Place[];
  /** The output of the instance concerned. */
  readonly output?: string | undefined;
}

/** The names are part of the keys in accepted files, so they must not change. Problems are listed in this order. */
export const problemKinds = {
  "database": ["wrong data", "Wrong", "Azimuth's database has violated a guarantee"],
  "early-acknowledgement": ["wrong data", "Lost", "A request is acknowledged before it is stored"],
  "skipped-repetition": ["wrong data", "Lost", "A repeated request is acknowledged, but not completed"],
  "unprocessed-items": ["wrong data", "Lost", "The unprocessed items of a batch are dropped"],
  "lost-update": ["wrong data", "Lost", "Writes overwrite each other in a lost update"],
  "volatile-data": ["wrong data", "Lost", "Data is kept outside DynamoDB, and disappears"],
  "lost-request": ["wrong data", "Lost", "An acknowledged request is lost"],
  "duplicate": ["wrong data", "Twice", "A request is stored twice"],
  "applied-twice": ["wrong data", "Twice", "A repeated write is applied twice"],
  "stale-check": ["wrong data", "Twice", "A check for uniqueness misses another write"],
  "unguarded-write": ["wrong data", "Twice", "Two concurrent requests both pass a check"],
  "regional-conflict": ["wrong data", "Wrong", "Writes in two regions conflict"],
  "changed-item": ["wrong data", "Wrong", "A request stores other data than usual"],
  "partial-request": ["wrong data", "Wrong", "A failed request leaves some of its writes"],
  "own-condition": ["wrong data", "Wrong", "A repeated write fails its own condition"],
  "hidden-error": ["wrong data", "Wrong", "A failure of DEPENDENCY is reported as a success"],
  "misleading-status": ["wrong data", "Wrong", "A failure of DEPENDENCY is reported as a client error"],
  "repeated-response": ["wrong data", "Wrong", "A repeated request gets another result"],
  "changed-response": ["wrong data", "Wrong", "A request gets another response than usual"],
  "assertion": ["wrong data", "Failed", "A query or a command of the drill file fails"],
  "ignored-page": ["wrong data", "Wrong", "The later pages of a result are ignored"],
  "stopped-reader": ["wrong data", "Stale", "A stream reader stops after an error"],
  "lasting-stale": ["wrong data", "Stale", "An instance keeps showing a value that was overwritten"],
  "stale-copy": ["wrong data", "Stale", "The service denies data that DynamoDB has"],
  "stale-read": ["wrong data", "Stale", "A read misses an acknowledged write"],
  "stopped-worker": ["lasting failure", "Undone", "A background worker stops after an error"],
  "unfinished-work": ["lasting failure", "Undone", "Work that follows the response is never completed"],
  "crash": ["lasting failure", "Exited", "Instances crash when DEPENDENCY fails"],
  "absent-instance": ["lasting failure", "Down", "An instance does not return after the fault"],
  "broken-start": ["lasting failure", "Failed", "An instance that starts while DEPENDENCY is down stays broken"],
  "lost-state": ["lasting failure", "Failed", "The service does not recover from a restart of DEPENDENCY"],
  "dead-connection": ["lasting failure", "Hung", "A dead connection to DEPENDENCY is never replaced"],
  "no-reconnection": ["lasting failure", "Failed", "The service does not reconnect to DEPENDENCY"],
  "retry-storm": ["lasting failure", "Failed", "The service's own retries overload it"],
  "lasting-errors": ["lasting failure", "Failed", "Errors continue after the fault has ended"],
  "health-check": ["outage", "Failed", "All instances fail their health check when DEPENDENCY fails"],
  "single-instance": ["outage", "Failed", "The instances cannot serve while one of them is gone"],
  "essential-dependency": ["outage", "Failed", "Requests fail for as long as DEPENDENCY is down"],
  "blocked-start": ["outage", "Down", "An instance can run without DEPENDENCY, but cannot start without it"],
  "early-health": ["outage", "Failed", "An instance is healthy before it can serve"],
  "capacity": ["outage", "Queued", "The instances have no spare capacity"],
  "slow-removal": ["outage", "Failed", "An impaired instance stays in rotation for too long"],
  "failed-calls": ["outage", "Failed", "Requests fail or slow down with their DynamoDB calls"],
  "large-headers": ["outage", "Failed", "Responses exceed the load balancer's limit for headers"],
  "no-back-off": ["outage", "Failed", "A failed call is repeated without a pause"],
  "unexplained": ["outage", "Failed", "The service misses a limit, and the evidence shows no cause"],
  "unanswered-error": ["waiting", "Hung", "A request gets no response after its call has failed"],
  "hang": ["waiting", "Hung", "Requests wait too long for DEPENDENCY"],
} as const satisfies Record<string, readonly [severity: DrillProblem["severity"], effect: string, title: string]>;
