// The console's list of events: those that the nodes have recorded (event-reader.ts), and the faults with their
// consequences, such as "node-2 is killed; 22 leaders moved in 0.9 s". Only what no process can report about itself
// comes from the status: that it is down, or that a partition has no leader. Faults that began and ended between two
// polls come from the history of the host agents (each machine's supervisor).
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import { isAbruptOutage, isInstant, keepsProcessDown } from "@azimuth/faults/fault-properties.ts";
import type { CurrentFault } from "@azimuth/faults/fault.ts";
import { definitionOf, describeFault } from "@azimuth/faults/fault-names.ts";
import { withKeysHidden } from "@azimuth/faults/key-filter.ts";
import {
  deserializeRecord,
  serializeFault,
  serializeRecord,
  type SerializedRecord,
} from "@azimuth/faults/legacy-names.ts";
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { countText, listText } from "@azimuth/foundation/text/words.ts";
import type { EndedFault } from "@azimuth/operator/agent-commands.ts";
import { requestDeadlineMs } from "@azimuth/operator/availability/impairment.ts";
import type { ClusterStatus, NodeState, ProcessView } from "@azimuth/operator/cluster-status.ts";
import { stopsProcesses, type OutsideFault } from "@azimuth/faults/outside-fault.ts";
import { isInstanceName } from "@azimuth/zonal-service/instances/placement.ts";
import { DamageEvents } from "./health/damage-events.ts";
import { OperationLog, type OperationEvent } from "./operations/operation-log.ts";
import type { TrafficSum } from "./traffic-line.ts";

/** An event of the nodes, or one that the console records itself: that of an operation, or a fault or its end. */
export type LoggedEvent = LogLine & (ClusterEvent | OperationEvent | { readonly kind: "fault" });

/** The response of POST /api/events. */
export interface EventList {
  /** A number that changes when the console restarts, and with it the ids. */
  readonly run: number;
  /** The id of the last event, which the next request gives as `after`. */
  readonly last: number;
  /** The number of the requested events that the console has discarded. */
  readonly discarded: number;
  /** The events, oldest first. */
  readonly events: readonly LoggedEvent[];
}

interface LogLine {
  readonly id: number;
  /** Milliseconds since 1970. */
  readonly at: number;
  /** The event's message. It is extended as the consequences become known. */
  readonly sentence: string;
  /** What the guest login reads instead, if the message quotes a key or a process's output. */
  readonly guestSentence?: string;
  readonly tone: "good" | "warn" | "bad" | "plain";
}

/** A fault as the timeline marks it. */
export interface SeenFault extends Pick<SerializedRecord<CurrentFault>, "id" | "fault" | "processes"> {
  readonly sentence: string;
  readonly since: number;
  /** The end time, or null while the fault is active. */
  readonly ended: number | null;
}

/** The result of one poll of the cluster. */
export interface Observation {
  readonly status: ClusterStatus;
  readonly faults: readonly CurrentFault[];
  /** Faults that have ended. The list may repeat those of earlier observations. */
  readonly ended?: readonly EndedFault[];
  /** The faults that were not injected, active or ended. */
  readonly outsideFaults?: readonly OutsideFault[];
  /** Returns the traffic statistics between two timestamps. */
  readonly traffic: (from: number, to: number) => TrafficSum;
}

/** A fault whose consequences are not yet known. */
interface Incident {
  readonly event: { sentence: string };
  /** The fault's description, with which the event's sentence begins. */
  readonly begun: string;
  readonly since: number;
  readonly processes: readonly string[];
  readonly seen: Pick<Seen, "ended">;
  /** Whether the fault takes its processes out of their groups, and whether they hand their leaderships over first. */
  readonly failover: "none" | "abrupt" | "orderly";
}

interface Seen {
  fault: CurrentFault;
  ended: number | null;
}

/** The part of an outside fault that has been logged. */
interface LoggedOutside {
  readonly event: { readonly id: number; sentence: string };
  sentence: string;
  ended: number | null;
}

/** What the next console needs to continue the log. */
export interface SavedEvents {
  readonly events: readonly LoggedEvent[];
  /** It is missing if an older version, which wrote no `guestSentence`, saved the events. */
  readonly hasGuestSentences?: true;
  readonly faults: readonly { readonly fault: SerializedRecord<CurrentFault>; readonly ended: number | null }[];
  readonly outside: readonly (readonly [id: string, LoggedOutside])[];
}

const eventsMax = 2_000;
const faultsMax = 1_000;
/** How long after the failover traffic still counts towards the incident. */
const trafficAfterMs = 3_000;
/** The states of a process that is down. "silent" is not one, because a starting process does not respond yet. */
const downStates: readonly NodeState[] = ["killed", "paused", "stopped", "exited"];
/** How long a busy machine can take to end a process. */
const injectionMsMax = 3_000;
/** How much longer the summary is updated, because a failed attempt may still be retried. */
const retriesMs = 10_000;
const failoverTimeoutMs = 15_000;
/** The shortest leaderless period that is logged, so that an ordinary election is not. */
const leaderlessMsMin = 3_000;

export class EventLog {
  readonly #events: LoggedEvent[] = [];
  readonly #faults = new Map<string, Seen>();
  /** The latest start of a fault that was dropped at the limit, so that an agent's history cannot add it again. */
  #droppedSince = -Infinity;
  #outsideById = new Map<string, LoggedOutside>();
  #incidents: Incident[] = [];
  #hasObserved = false;
  /** The state of each process that is not running. */
  readonly #down = new Map<string, NodeState>();
  /** The partitions without a leader, by their group. */
  #leaderless = new Map<number, { readonly group: number; readonly since: number; readonly isNew: boolean }>();
  /** The greatest group of the last status. Later partitions get greater ones. */
  #lastGroup = -1;
  /** The start of the leaderless period that has been logged, and has not ended. */
  #outageSince: number | undefined;
  #counted = 0;
  readonly #damage = new DamageEvents();
  readonly operations = new OperationLog((event) => this.#add({ id: ++this.#counted, ...event, tone: toneOf(event) }));

  /** The events, newest first. */
  get events(): readonly LoggedEvent[] {
    return this.#events.toSorted((one, other) => other.at - one.at || other.id - one.id);
  }

  /** The id of the event that was added last. */
  get lastId(): number {
    return this.#counted;
  }

  /** The faults, in the order in which they began. */
  get faults(): readonly SeenFault[] {
    return [...this.#faults.values()]
      .map(({ fault: { id, fault, processes, since }, ended }) => ({
        id,
        fault: serializeFault(fault),
        processes,
        sentence: describeFault(fault),
        since,
        ended,
      }))
      .toSorted((one, other) => one.since - other.since);
  }

  /** Whether the last status showed nothing whose outcome an event is waiting for. */
  get isSettled(): boolean {
    const isQuiet = this.#incidents.length === 0 && !this.operations.isDraining;
    return isQuiet && this.#down.size === 0 && this.#leaderless.size === 0;
  }

  /** Whether this outside fault has ended, and the log says so. */
  hasLoggedEnd({ id }: OutsideFault): boolean {
    return typeof this.#outsideById.get(id)?.ended === "number";
  }

  /** Returns the events whose id is above `after`. */
  since(after: number): Omit<EventList, "run"> {
    const events = this.events.filter(({ id }) => id > after).toReversed();
    return { last: this.#counted, discarded: Math.max(0, this.#counted - after - events.length), events };
  }

  save(): SavedEvents {
    const faults = [...this.#faults.values()].map(({ fault, ended }) => ({ fault: serializeRecord(fault), ended }));
    return { events: this.#events, hasGuestSentences: true, faults, outside: [...this.#outsideById] };
  }

  /** An active fault ends at `savedAt`, unless the next observation has it or its end. */
  restore({ events: saved, hasGuestSentences, faults, outside }: SavedEvents, savedAt: number): void {
    const guestSentence = "An older version of the console recorded this event, so guests cannot read it";
    const events = saved.map((event) =>
      hasGuestSentences || event.kind !== "fault" ? event : { ...event, guestSentence },
    );
    this.#counted = Math.max(0, ...events.map(({ id }) => id));
    this.#events.push(...events);
    for (const { fault, ended } of faults) {
      this.#faults.set(keyOf(fault), { fault: deserializeRecord<CurrentFault>(fault), ended: ended ?? savedAt });
    }
    for (const [id, logged] of outside) {
      const event = events.find((each) => each.id === logged.event.id) ?? logged.event;
      this.#outsideById.set(id, { ...logged, event });
    }
  }

  /** Adds events of the nodes. */
  take(events: readonly ClusterEvent[]): void {
    for (const event of events) {
      this.#add({ id: ++this.#counted, ...event, tone: toneOf(event) });
      this.operations.takeEvent(event);
    }
  }

  /** A sentence that can quote a key or a process's output needs a `guestSentence` without them. */
  note(
    at: number,
    sentence: string,
    tone: LoggedEvent["tone"] = "plain",
    guestSentence = sentence,
  ): { readonly id: number; sentence: string } {
    const forGuests = guestSentence !== sentence && { guestSentence };
    return this.#add({ id: ++this.#counted, at, kind: "fault", sentence, ...forGuests, tone });
  }

  noteEnded(
    { sentence, since, ended }: Pick<SeenFault, "sentence" | "since"> & { readonly ended: number },
    guestSentence = sentence,
  ): void {
    const start = `Ended after ${durationText(Math.max(0, ended - since))}: `;
    this.note(ended, start + sentence, "good", start + guestSentence);
  }

  #add(event: LoggedEvent): LoggedEvent {
    this.#events.push(event);
    if (this.#events.length > eventsMax) {
      // A test suite can create thousands of tables, which must not displace the faults.
      const routine = this.#events.filter((each) => each.tone === "plain" || each.kind !== "fault");
      this.#events.splice(routine.length > eventsMax / 2 ? this.#events.indexOf(routine[0]!) : 0, 1);
    }
    return event;
  }

  observe(observation: Observation): void {
    const { status, faults, ended = [], traffic } = observation;
    for (const fault of ended) this.#takeEnded(fault);
    this.#compareFaults(faults, status.at);
    this.#outsideById = new Map(observation.outsideFaults?.map((fault) => [fault.id, this.#takeOutside(fault)]));
    this.#compareProcesses(status, observation.outsideFaults ?? []);
    this.#followIncidents(status, traffic);
    this.#watchLeaders(status);
    this.operations.takeStatus(status);
    for (const [at, sentence, tone] of this.#damage.eventsIn(status)) {
      const isRestored = !this.#hasObserved && this.#events.some((event) => event.sentence === sentence);
      if (!isRestored) this.note(at, sentence, tone);
    }
    this.#hasObserved = true;
  }

  #takeEnded({ ended, ...rest }: EndedFault): void {
    const { id, since, fault } = rest;
    if (since <= this.#droppedSince) return;
    // The start of a fault on several agents depends on which of them a poll has reached.
    const known =
      this.#faults.get(keyOf(rest)) ??
      [...this.#faults.values()].find(
        (seen) => seen.fault.id === id && seen.fault.since >= since && seen.fault.since < ended,
      );
    if (known === undefined) {
      const seen = this.#begin({ ...rest, until: ended }, ended);
      if (!isInstant(fault)) this.#noteEnd(seen.fault, ended);
    } else if (known.ended === null) {
      this.#end(known, ended);
    } else {
      known.ended = ended;
    }
  }

  #compareFaults(faults: readonly CurrentFault[], now: number): void {
    const keys = new Set(faults.map(keyOf));
    for (const [key, seen] of this.#faults) {
      if (seen.ended === null && !keys.has(key)) this.#end(seen, Math.min(now, seen.fault.until ?? now));
    }
    for (const fault of faults) {
      const known = this.#faults.get(keyOf(fault));
      if (known === undefined) this.#begin(fault, null);
      else Object.assign(known, { fault, ended: null });
    }
    for (const [key, { fault, ended }] of this.#faults) {
      if (this.#faults.size <= faultsMax) break;
      if (ended === null) continue;
      this.#faults.delete(key);
      this.#droppedSince = Math.max(this.#droppedSince, fault.since);
    }
  }

  #begin(current: CurrentFault, ended: number | null): Seen {
    const { fault, since, processes } = current;
    const seen = { fault: current, ended };
    this.#faults.set(keyOf(current), seen);
    const begun = describeFault(fault);
    const tone = fault.kind === "restart" ? "plain" : "bad";
    const event = this.note(since, begun, tone, describeFault(withKeysHidden(fault)));
    const failover = isAbruptOutage(fault) ? "abrupt" : keepsProcessDown(fault) ? "orderly" : "none";
    this.#incidents.push({ event, begun, since, processes, seen, failover });
    return seen;
  }

  #takeOutside(fault: OutsideFault): LoggedOutside {
    const { id, cause, sentence, since, ended, processes, hasRestarted, splitFrom } = fault;
    // The event of the fault that these processes began with covers them too.
    const shared = this.#outsideById.get(splitFrom ?? "")?.event;
    const seen =
      this.#outsideById.get(id) ??
      (shared === undefined
        ? { event: this.note(since, sentence, "bad"), sentence: "", ended: null }
        : { event: shared, sentence, ended: null });
    const hasOwnEvent = seen.sentence === "" || (ended === null && splitFrom === undefined);
    // The sentence changes when a further process of the zone joins the fault.
    // The routers' records say nothing about the calls that did not get past the endpoint.
    if (hasOwnEvent && seen.sentence !== sentence && cause !== "endpoint") {
      const { event } = Object.assign(seen, { sentence });
      const failover = cause === "shutdown" ? "orderly" : "abrupt";
      this.#incidents = this.#incidents.filter((incident) => incident.seen !== seen);
      this.#incidents.push({ event, begun: sentence, since, processes, seen, failover });
    }
    if (ended !== null && seen.ended === null) {
      const how = hasRestarted || cause === "crash" ? "started again" : "responded again, without a restart,";
      if (cause === "endpoint" || !stopsProcesses({ cause })) this.noteEnded({ sentence, since, ended });
      else this.note(ended, `${listText(processes)} ${how} after ${durationText(Math.max(0, ended - since))}`, "good");
    }
    seen.ended = ended;
    return seen;
  }

  #end(seen: Seen, ended: number): void {
    seen.ended = ended;
    // A process of the cluster that runs again gets its own event.
    const { kind, target } = seen.fault.fault;
    const hasOwnEvent = keepsProcessDown({ kind }) && definitionOf(kind).category === "Processes";
    if (!hasOwnEvent || isInstanceName(target)) this.#noteEnd(seen.fault, ended);
  }

  #noteEnd({ fault, since }: CurrentFault, ended: number): void {
    this.noteEnded({ sentence: describeFault(fault), since, ended }, describeFault(withKeysHidden(fault)));
  }

  #followIncidents({ at, partitions, routers }: ClusterStatus, traffic: Observation["traffic"]): void {
    const leaderless = partitions.filter(({ leader }) => leader === null).length;
    this.#incidents = this.#incidents.filter((incident) => {
      const { event, begun, since, seen, failover } = incident;
      const times = failover === "none" ? [] : this.#failoverTimes(incident);
      const tookMs = Math.max(0, ...times);
      const moved = `${countText(times.length, "leader")} moved in ${durationText(Math.max(0, tookMs))}`;
      event.sentence = times.length === 0 ? begun : `${begun}; ${moved}`;
      const isLatest = incident === this.#incidents.findLast((each) => each.failover !== "none");
      if (isLatest && seen.ended === null && leaderless > 0) {
        event.sentence += `; ${countText(leaderless, "partition")} without a leader`;
        return at - since < failoverTimeoutMs;
      }
      const until = since + tookMs + trafficAfterMs;
      const calls = at >= until ? trafficText(traffic(since, until), until - since) : "";
      event.sentence += calls;
      // A call is counted when it ends, so those that hang fail only after the period.
      const later = traffic(since, until + requestDeadlineMs).failed - traffic(since, until).failed;
      if (calls !== "" && later > 0) event.sentence += `; ${later} failed in the next ${requestDeadlineMs / 1_000} s`;
      const lost = routers.map(({ name }) => name).filter((name) => incident.processes.includes(name));
      if (calls !== "" && failover !== "none" && lost.length > 0) {
        event.sentence += `; calls that were lost at ${listText(lost)} may be missing`;
      }
      return at < until + retriesMs;
    });
  }

  /** Returns how long each partition that the fault's processes led took to elect another leader, in milliseconds. */
  #failoverTimes({ since, processes, seen, failover }: Incident): readonly number[] {
    // A fault is listed once its processes are down, which can be after the elections.
    const earlierEnds = [...this.#faults.values()].flatMap(({ fault, ended }) =>
      ended !== null && ended <= since && fault.processes.some((name) => processes.includes(name)) ? [ended] : [],
    );
    const from = Math.max(since - injectionMsMax, ...earlierEnds);
    const to = Math.min(seen.ended ?? Infinity, since + failoverTimeoutMs);
    return this.#events.flatMap((event) => {
      if (event.kind !== "election" || event.at < from || event.at - event.durationMs > to) return [];
      if (event.cause === "transfer" && failover === "abrupt") return [];
      const hasMoved = processes.includes(event.previous ?? "") && !processes.includes(event.node);
      return hasMoved ? [Math.max(event.at - since, event.durationMs)] : [];
    });
  }

  #compareProcesses(status: ClusterStatus, outside: readonly OutsideFault[]): void {
    const reported = outside
      .filter((fault) => fault.ended === null && stopsProcesses(fault))
      .flatMap(({ processes }) => processes);
    const back: string[] = [];
    const names = new Set(processesOf(status).map(({ name }) => name));
    for (const name of this.#down.keys()) if (!names.has(name)) this.#down.delete(name);
    for (const { name, state, problem } of processesOf(status)) {
      const down = this.#down.get(name);
      if (state === "running" && down !== undefined) back.push(name);
      if (state === "running") this.#down.delete(name);
      if (!downStates.includes(state) || down === state || reported.includes(name)) continue;
      this.#down.set(name, state);
      // The other states are reported by their fault's event.
      if (state !== "exited" || !this.#hasObserved) continue;
      this.note(status.at, `${name} ${problem ?? "exited unexpectedly"}`, "bad", `${name} exited unexpectedly`);
    }
    if (back.length === 0) return;
    this.note(status.at, `${listText(back)} ${back.length === 1 ? "is" : "are"} running again`, "good");
  }

  #watchLeaders({ at, partitions }: ClusterStatus): void {
    if (partitions.length === 0) return;
    const leaderless = partitions
      .filter(({ leader }) => leader === null)
      .map(({ group }) => this.#leaderless.get(group) ?? { group, since: at, isNew: group > this.#lastGroup });
    this.#leaderless = new Map(leaderless.map((each) => [each.group, each]));
    this.#lastGroup = partitions.reduce((last, { group }) => Math.max(last, group), -1);
    const lasting = leaderless.filter(({ since }) => at - since >= leaderlessMsMin);
    // A new partition has not lost a leader, so it counts only if its first election is late.
    const count = leaderless.filter(({ since, isNew }) => !isNew || at - since >= leaderlessMsMin).length;
    if (this.#outageSince === undefined && lasting.length > 0) {
      this.#outageSince = lasting.reduce((first, { since }) => Math.min(first, since), at);
      const all = partitions.length;
      const which =
        all === 1
          ? "The only partition has"
          : count === all
            ? `All ${all} partitions have`
            : `${count} of ${all} partitions have`;
      this.note(at, `${which} no leader: requests for them wait, or fail`, "bad");
    } else if (this.#outageSince !== undefined && count === 0) {
      const ms = at - this.#outageSince;
      this.note(at, `All partitions have a leader again, ${durationText(ms)} after the first lost one`, "good");
      this.#outageSince = undefined;
    }
  }
}

function toneOf({ kind, cause }: ClusterEvent | OperationEvent): LoggedEvent["tone"] {
  if (kind === "catch-up" || cause === "drained" || cause === "finished") return "good";
  if (kind === "operation") return cause === "running" ? "plain" : "warn";
  if (kind === "no-split" || (kind === "link" && cause === "relayed")) return "warn";
  if (kind === "health") return cause === "recovered" || cause === "stable" ? "good" : "warn";
  return ["unreachable", "timeout", "down", "discarded"].includes(cause) ? "warn" : "plain";
}

/** Returns a key that distinguishes repeated injections of the same fault. */
function keyOf({ id, since }: Pick<CurrentFault, "id" | "since">): string {
  return `${id} ${since}`;
}

function processesOf({ nodes, routers, others }: ClusterStatus): readonly ProcessView[] {
  return [...nodes, ...routers, ...others];
}

function trafficText({ answered, failed, retries, longestMs }: TrafficSum, periodMs: number): string {
  if (answered + failed === 0) return "";
  const calls =
    failed === 0
      ? `none of ${countText(answered, "call")} failed`
      : `${failed} of ${countText(answered + failed, "call")} failed`;
  const again = retries === 0 ? "" : `, ${retries} retried`;
  return `; in the first ${durationText(periodMs)} ${calls}${again}, the slowest took ${durationText(longestMs ?? 0)}`;
}
