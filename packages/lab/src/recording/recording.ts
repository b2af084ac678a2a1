// The film of a run: all that the page can show, as lists in the order of time. A running cluster cannot go back, but
// any earlier moment is a few binary searches here. A state is kept only when it differs from the one before.
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Entry, Role } from "@azimuth/raft/types.ts";
import type { Request } from "../run/experiment.ts";
import type { Answer } from "../run/send-call.ts";

interface Timed {
  readonly at: number;
}

export type MessageKind = "request" | "answer" | "append" | "stored" | "vote" | "confirm" | "copy" | "routine";

export interface Message extends Timed {
  /** Its position in the film. */
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly arrivesAt: number;
  lostAt: number | undefined;
  readonly kind: MessageKind;
  /** Raft's type of message, a request's method, an answer's status or a notice's topic. */
  readonly type: string;
  readonly group: number;
  readonly term: number;
  /** The last entry that it carries or acknowledges; of a request and its answer, the number that ties them. */
  readonly index: number;
  readonly entries: number;
  readonly refuses: boolean;
  /** The client's call that it serves, and the identity of its write, which the log entry has too. */
  readonly call: number | undefined;
  readonly token: string | undefined;
}

export interface Call extends Timed {
  /** Its position in the film. */
  readonly id: number;
  readonly client: string;
  readonly zone: string;
  readonly router: string | undefined;
  readonly request: Request;
  /** Counts beginnings and ends of all calls, which orders those of one moment. */
  readonly order: number;
  end: (Timed & Answer & { readonly order: number }) | undefined;
}

export interface ReplicaState extends Timed {
  readonly node: string;
  readonly group: number;
  readonly role: Role | "learner" | "removed";
  readonly term: number;
  /** Numbers of nodes; 0 is none. */
  readonly leader: number;
  readonly vote: number;
  /** Indexes: the last entry in memory, on disk, known to be committed, applied. */
  readonly last: number;
  readonly stored: number;
  readonly commit: number;
  readonly applied: number;
  /** Terms of the last entries on disk, the newest first. */
  readonly terms: readonly number[];
  readonly isQuiet: boolean;
  readonly items: number;
  /** Changes that wait for global indexes. */
  readonly queued: number;
}

export interface PartitionState {
  readonly group: number;
  /** "Things", or "Things/ByColour" for an index. */
  readonly table: string;
  /** Its range, as shares of the ring. */
  readonly from: number;
  readonly to: number;
  readonly isSplitting: boolean;
}

interface MapState extends Timed {
  readonly revision: number;
  readonly tables: readonly TableDefinition[];
  readonly partitions: readonly PartitionState[];
}

export interface FaultState {
  readonly fault: FaultSpec;
  readonly names: readonly string[];
}

export interface Note extends Timed {
  readonly kind: "action" | "fault" | "healed" | "leader" | "map" | "broken";
  readonly text: string;
  readonly group: number | undefined;
}

/** A moment at which a lesson stops the clock and speaks. "astray": the cluster did not do what the lesson says. */
export interface Stop extends Timed {
  readonly kind: "say" | "ask" | "end" | "astray";
  readonly text: string;
  /** At which to go on. */
  readonly speed: number;
}

export type Power = "running" | "paused" | "off";

/** The end of a log that is kept with each state, and shown. */
export const tailEntries = 12;

export class Recording {
  readonly messages: Message[] = [];
  readonly calls: Call[] = [];
  /** Those that a person or a lesson sent, not the load. */
  readonly ownCalls: Call[] = [];
  readonly notes: Note[] = [];
  readonly stops: Stop[] = [];
  readonly faults: (Timed & { readonly faults: readonly FaultState[] })[] = [];
  readonly maps: MapState[] = [];
  /** `hash` is of all messages and answers so far. */
  readonly moments: (Timed & { readonly events: number; readonly hash: number })[] = [];
  /** Moments at which more happened than routine. */
  readonly happenings: Timed[] = [];
  readonly powerByProcess = new Map<string, (Timed & { readonly power: Power })[]>();
  /** By node and group. */
  readonly replicas = new Map<string, Map<number, ReplicaState[]>>();
  /** By `entryName`. */
  readonly entries = new Map<string, Timed & { readonly entry: Entry }>();
  /** The longest that a message was under way. */
  flightMsMax = 0;

  /** Forgets all that happened after a moment. */
  cutAfter(at: number): void {
    const { messages, calls, ownCalls, notes, stops, faults, maps, moments, happenings } = this;
    const lists: Timed[][] = [
      messages, calls, ownCalls, notes, stops, faults, maps, moments, happenings,
      ...this.powerByProcess.values(), ...this.replicaTracks(),
    ];
    for (const list of lists) list.length = countUntil(list, at);
    for (const call of calls) if (call.end !== undefined && call.end.at > at) call.end = undefined;
    for (const message of messages) if ((message.lostAt ?? 0) > at) message.lostAt = undefined;
    for (const [name, entry] of this.entries) if (entry.at > at) this.entries.delete(name);
  }

  replicaTracks(): ReplicaState[][] {
    return [...this.replicas.values()].flatMap((byGroup) => [...byGroup.values()]);
  }

  /** Equal for two runs in which the same has happened so far. */
  fingerprintAt(at: number): string {
    const { events = 0, hash = 0 } = latest(this.moments, at) ?? {};
    return `${events}-${(hash >>> 0).toString(16).padStart(8, "0")}`;
  }
}

export function entryName(group: number, index: number, term: number): string {
  return `${group}/${index}/${term}`;
}

export function isOfLoad({ client }: Call): boolean {
  return /^client-\d+$/.test(client);
}

/** A call's end, if it had come by then. */
export function endOf({ end }: Call, at: number): Call["end"] {
  return end !== undefined && end.at <= at ? end : undefined;
}

/** How many of a list are at or before a moment. */
export function countUntil(list: readonly Timed[], at: number): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((list[middle] as Timed).at <= at) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function latest<Item extends Timed>(list: readonly Item[], at: number): Item | undefined {
  return list[countUntil(list, at) - 1];
}

/** Both moments included. */
export function between<Item extends Timed>(list: readonly Item[], from: number, to: number): Item[] {
  let first = countUntil(list, from);
  while (list[first - 1]?.at === from) first--;
  return list.slice(first, countUntil(list, to));
}
