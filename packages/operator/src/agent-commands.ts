// The commands that a host agent takes and its answers: the contract between the agent and its callers, the
// console and the command line.
import type { CurrentFault, FaultSpec } from "@azimuth/faults/fault.ts";
import { failure } from "./http.ts";

export type ProcessState = "running" | "paused" | "stopped" | "killed" | "exited";

export interface ProcessReport {
  readonly name: string;
  readonly zone: string | null;
  readonly kind: string;
  /** Null while no process runs. */
  readonly pid: number | null;
  readonly state: ProcessState;
  /** When it entered the state: milliseconds since 1970. */
  readonly since: number;
  /** How often it was started. */
  readonly starts: number;
  /** How it last ended: "SIGKILL", "code 1", or why it did not start. */
  readonly lastExit: string | null;
  /** The last sentence that the process wrote before it ended unasked, such as the error that ended it. */
  readonly lastWords: string | null;
}

export interface AgentReport extends ProcessReport {
  /** Names of the processes that it was cut off from, by command. */
  readonly cutFrom: readonly string[];
}

/** What a command left behind. */
export interface ActedReport extends AgentReport {
  /** False when it was so before. */
  readonly changed: boolean;
}

/** What an end of faults has ended, and the processes that run again. */
export interface HealReport {
  readonly faults: readonly CurrentFault[];
  readonly processes: readonly ActedReport[];
}

export interface ProcessesReply {
  readonly agent: string;
  readonly run: string;
  readonly processes: readonly AgentReport[];
}

/** A fault as an agent takes it. It knows only its own processes, so the operator's tools find out who is meant. */
export type AgentRequest = FaultSpec & {
  /** Names of the processes that it strikes, also those of other hosts; those of its target when left out. */
  readonly processes?: readonly string[];
  /** Those on the other side, for faults of the network. */
  readonly peers?: readonly string[];
};

const processActions = ["start", "stop", "kill", "restart", "pause", "resume"] as const;
export type ProcessAction = (typeof processActions)[number];

/** The reply to a command that does not say what it is for. */
export const missingTarget = failure(400, 'The body must be { "target": "node or zone" }.');

export function isTarget(target: unknown): target is string {
  return typeof target === "string" && target !== "";
}

export function isNames(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((name) => typeof name === "string");
}

export function isProcessAction(word: string): word is ProcessAction {
  return (processActions as readonly string[]).includes(word);
}

export function isNetworkAction(word: string): word is "cut" | "heal" {
  return word === "cut" || word === "heal";
}
