// Keeps the outside faults (those that Azimuth did not inject). host-watch.ts reports those of single processes, and
// the watches in outside/ put in whole faults. Processes of one zone that fail together and in the same way form one
// fault, which ends when the first of them return. Those that return later, or in another way, get a fault of their own
// with the same start.
import { listText } from "@azimuth/foundation/text/words.ts";
import type { Member } from "@azimuth/operator/members.ts";
import type { OutsideCause, OutsideFault } from "@azimuth/faults/outside-fault.ts";

type HostCause = Exclude<OutsideCause, "partition" | "endpoint">;

/** The share of one process in a fault that has not ended. */
interface Part {
  faultId: string;
  readonly since: number;
  hasRestarted: boolean;
  returnedAt?: number;
}

const faultsMax = 1_000;
/** The largest difference between the starts of the parts of one fault. Docker stops containers in turn. */
const togetherMs = 5_000;
/** The largest difference between the returns of the parts of one fault. A node starts more slowly than a router. */
const returnMs = 3_000;
const predicates: Readonly<Record<HostCause, readonly [singular: string, plural: string]>> = {
  shutdown: ["was shut down", "were shut down"],
  "no-response": ["stopped responding", "stopped responding"],
  restart: ["was restarted", "were restarted"],
  crash: ["crashed", "crashed"],
  starved: ["was starved by its CPU limit", "were starved by their CPU limits"],
};

export class OutsideFaultLog {
  readonly #members: readonly Member[];
  readonly #faultById = new Map<string, OutsideFault>();
  readonly #partByProcess = new Map<string, Part>();

  constructor(members: readonly Member[]) {
    this.#members = members;
  }

  get faults(): readonly OutsideFault[] {
    return [...this.#faultById.values()];
  }

  activeOf(cause: OutsideCause): readonly OutsideFault[] {
    return this.faults.filter((fault) => fault.cause === cause && fault.ended === null);
  }

  /** Returns the cause of the active fault of this process or its host, if it has one. */
  causeOf(name: string): OutsideCause | undefined {
    return this.#faultOf(name)?.cause;
  }

  /** Adds a fault, or replaces the one with its id. */
  put(fault: OutsideFault): void {
    this.#faultById.set(fault.id, fault);
    const oldest = this.#faultById.size > faultsMax && this.faults.find(({ ended }) => ended !== null);
    if (oldest) this.#faultById.delete(oldest.id);
  }

  /** Takes the faults of an earlier console. Those of processes that the cluster no longer has end at `savedAt`. */
  restore(faults: readonly OutsideFault[], savedAt: number): void {
    for (const fault of faults) {
      const present = fault.processes.filter((name) => this.#members.some((member) => member.name === name));
      const isOrphan = fault.processes.length > 0 && present.length === 0;
      this.put({ ...fault, ended: fault.ended ?? (isOrphan ? savedAt : null) });
      if (fault.ended !== null || !(fault.cause in predicates)) continue;
      // The agents tell again which of several processes have restarted.
      const hasRestarted = fault.hasRestarted && fault.processes.length === 1;
      for (const name of present)
        this.#partByProcess.set(name, { faultId: fault.id, since: fault.since, hasRestarted });
    }
  }

  /** Begins a fault of this process, unless it has one. */
  begin({ name, zone }: Member, cause: HostCause, since: number): void {
    const own = this.#faultOf(name);
    // A starved host can be silent before its agent tells why.
    if (own?.cause === "no-response" && cause === "starved") return this.#putDescribed({ ...own, cause });
    if (own?.cause === "starved" && cause !== "starved") this.end(name, since);
    else if (own !== undefined) return;
    const earlier = this.#partByProcess.get(name);
    if (earlier !== undefined) this.#close(earlier.faultId);
    const shared = this.activeOf(cause).find(
      (other) =>
        zone !== null &&
        this.#zoneOf(other) === zone &&
        Math.abs(other.since - since) <= togetherMs &&
        other.splitFrom === undefined &&
        this.#partsOf(other.id).every(([, { returnedAt }]) => returnedAt === undefined),
    );
    const { id = `${name} ${since}`, processes = [], hasRestarted = false } = shared ?? {};
    this.#putDescribed({
      id,
      cause,
      hasRestarted,
      processes: [...new Set([...processes, name])].toSorted(),
      since: Math.min(since, shared?.since ?? since),
      ended: null,
    });
    this.#partByProcess.set(name, { faultId: id, since, hasRestarted: false });
  }

  /** Records a restart in the active fault of this process, unless the process started before that fault. */
  noteRestart(name: string, startedAt = Infinity): void {
    const [fault, part] = [this.#faultOf(name), this.#partByProcess.get(name)];
    if (fault === undefined || part === undefined || startedAt <= fault.since) return;
    part.hasRestarted = true;
    this.put({ ...fault, hasRestarted: true });
  }

  /** Ends the part that this process has in a fault, if it has one. */
  end(name: string, at: number): void {
    this.settle(at);
    const part = this.#partByProcess.get(name);
    if (part === undefined) return;
    part.returnedAt ??= at;
    if (this.#partsOf(part.faultId).every(([, { returnedAt }]) => returnedAt !== undefined)) this.#close(part.faultId);
  }

  /** Ends the faults whose other processes have not followed the first that returned. */
  settle(now: number): void {
    for (const { faultId, returnedAt = Infinity } of this.#partByProcess.values()) {
      if (now - returnedAt > returnMs) this.#close(faultId);
    }
  }

  /** Ends a fault for the processes that have returned like the first, and moves the others to a new fault. */
  #close(id: string): void {
    const [fault, parts] = [this.#faultById.get(id), this.#partsOf(id)];
    const [[, first] = []] = parts
      .filter(([, { returnedAt }]) => returnedAt !== undefined)
      .toSorted(([, one], [, other]) => Number(one.returnedAt) - Number(other.returnedAt));
    if (fault === undefined || first === undefined) return;
    const { back = [], rest = [] } = Object.groupBy(parts, ([, { returnedAt, hasRestarted }]) =>
      returnedAt !== undefined && hasRestarted === first.hasRestarted ? "back" : "rest",
    );
    for (const [name] of back) this.#partByProcess.delete(name);
    const ended = Math.max(...back.map(([, { returnedAt = 0 }]) => returnedAt));
    const closed = { ...fault, ended, hasRestarted: first.hasRestarted };
    if (rest.length === 0) return this.put(closed);
    const cause = fault.cause as HostCause;
    const [returned, processes] = [back.map(([name]) => name).toSorted(), rest.map(([name]) => name).toSorted()];
    // The whole zone was down until now, so its fault keeps its description.
    if (fault.zone === undefined) this.#putDescribed({ ...closed, cause, processes: returned });
    else this.put({ ...closed, processes: returned });
    const restId = `${id} ${processes.join(" ")}`;
    for (const [, part] of rest) part.faultId = restId;
    this.#putDescribed({
      id: restId,
      splitFrom: id,
      cause,
      processes,
      since: Math.min(...rest.map(([, { since }]) => since)),
      ended: null,
      hasRestarted: rest.some(([, { hasRestarted }]) => hasRestarted),
    });
    if (rest.every(([, { returnedAt }]) => returnedAt !== undefined)) this.#close(restId);
  }

  #partsOf(id: string): readonly (readonly [name: string, part: Part])[] {
    return [...this.#partByProcess].filter(([, { faultId }]) => faultId === id);
  }

  #faultOf(name: string): OutsideFault | undefined {
    const part = this.#partByProcess.get(name);
    return part === undefined || part.returnedAt !== undefined ? undefined : this.#faultById.get(part.faultId);
  }

  #zoneOf({ processes }: Pick<OutsideFault, "processes">): string | null {
    return this.#members.find(({ name }) => name === processes[0])?.zone ?? null;
  }

  #putDescribed(fault: Omit<OutsideFault, "sentence"> & { readonly cause: HostCause }): void {
    const { cause, processes } = fault;
    const zone = this.#zoneOf(fault);
    const isZone = zone !== null && processes.length === this.#members.filter((member) => member.zone === zone).length;
    const subjects = isZone && processes.length > 1 ? [zone] : processes;
    const sentence = `${listText(subjects)} ${predicates[cause][subjects.length === 1 ? 0 : 1]} (not injected)`;
    this.put({ ...fault, ...(isZone && { zone }), sentence });
  }
}
