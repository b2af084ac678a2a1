// A planned operation on a cluster, as the console's timeline and the verdict of a drill have it. An operation differs
// from a fault in that it asks whether it is safe, and so may wait or be refused.
import type { HttpReply } from "../http.ts";
import { stringAt, textsAt } from "../json-fields.ts";

export const operationKinds = ["add", "drain", "undo", "remove", "stop", "restart", "rolling-restart"] as const;

export type OperationKind = (typeof operationKinds)[number];

export interface Operation {
  readonly change: OperationKind;
  /** The nodes or the zone. A rolling restart of the whole cluster has none. */
  readonly target?: string | undefined;
}

export const operationStates = ["running", "waiting", "finished", "refused", "abandoned"] as const;

/** The state of an operation. "abandoned" means that it was undone, interrupted or given up before it had finished. */
export interface OperationProgress {
  readonly state: (typeof operationStates)[number];
  /** A sentence on why it waits, was refused or was abandoned, or on what a finished one has left out. */
  readonly reason?: string | undefined;
}

/** The course of an operation so far. Times are in milliseconds since 1970. */
export interface OperationCourse extends OperationProgress {
  readonly since: number;
  readonly ended: number | null;
  /** The periods in which it waited, each with its first reason. */
  readonly waits: readonly { readonly since: number; readonly ended: number | null; readonly reason: string }[];
}

export interface SeenOperation extends Operation, OperationCourse {
  readonly id: string;
}

/** The response of the console's GET /api/operations. */
export interface SeenOperations {
  /** The console's time. */
  readonly now: number;
  readonly operations: readonly SeenOperation[];
}

/** The body of the console's POST /api/operations. The client chooses one id for all reports of an operation. */
export interface OperationReport extends Operation, OperationProgress {
  readonly id: string;
}

const waitsMax = 100;

/** Returns a name such as "Drain of node-4". */
export function describeOperation({ change, target }: Operation): string {
  const noun = {
    add: "Addition",
    drain: "Drain",
    undo: "Undo of the drain",
    remove: "Removal",
    stop: "Stop",
    restart: "Restart",
    "rolling-restart": "Rolling restart",
  }[change];
  return `${noun} of ${target ?? (change === "add" ? "a node" : "the cluster")}`;
}

/** Returns a sentence without its full stop, such as "Drain of node-4 has finished". */
export function describeProgress(operation: Operation, { state, reason }: OperationProgress): string {
  const predicate = {
    running: "is in progress",
    waiting: "is waiting",
    finished: "has finished",
    refused: "was refused",
    abandoned: "did not finish",
  }[state];
  return `${describeOperation(operation)} ${predicate}${reason === undefined ? "" : `: ${reason.replace(/\.$/, "")}`}`;
}

export function beginCourse(since: number): OperationCourse {
  return { state: "running", since, ended: null, waits: [] };
}

/** Returns the course with a new state. An operation that has ended stays as it is. */
export function advance(course: OperationCourse, { state, reason }: OperationProgress, at: number): OperationCourse {
  if (course.ended !== null) return course;
  const next = { ...course, state, reason };
  if (state !== "waiting") {
    const waits = course.waits.map((wait) => ({ ...wait, ended: wait.ended ?? at }));
    return { ...next, waits, ended: state === "running" ? null : at };
  }
  if (course.state === "waiting" || course.waits.length >= waitsMax) return next;
  return { ...next, waits: [...course.waits, { since: at, ended: null, reason: reason ?? "" }] };
}

/** Returns undefined if the body is no report. */
export function parseOperationReport(body: unknown): OperationReport | undefined {
  const [id, target, reason] = ["id", "target", "reason"].map((name) => stringAt(body, name)?.slice(0, 1_000));
  const change = operationKinds.find((kind) => kind === stringAt(body, "change"));
  const state = operationStates.find((each) => each === stringAt(body, "state"));
  return id === undefined || change === undefined || state === undefined
    ? undefined
    : { id, change, target, state, reason };
}

/** Returns how a planned stop or restart has ended, from the response to its last attempt. */
export function endOfStop({ status, body }: HttpReply): OperationProgress {
  const [reason] = [stringAt(body, "error") ?? [], textsAt(body, "problems", ""), textsAt(body, "behind", "")].flat();
  const unchanged = stringAt(body, "unchanged");
  if (status === 200 && unchanged !== null) return { state: "refused", reason: unchanged };
  if (status === 200 && reason === undefined) return { state: "finished" };
  return { state: status >= 400 && status < 500 ? "refused" : "abandoned", reason };
}

/** Returns the report for a drain or a removal that the control plane has refused, and else undefined. */
export function refusalOfNodeAction(
  target: string,
  action: unknown,
  { status, body }: HttpReply,
): Omit<OperationReport, "id"> | undefined {
  if (status !== 409 || (action !== "drain" && action !== "remove")) return undefined;
  return { change: action, target, state: "refused", reason: stringAt(body, "error") ?? undefined };
}
