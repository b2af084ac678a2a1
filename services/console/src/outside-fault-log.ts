// Keeps the outside faults (those that Azimuth did not inject) that host-watch.ts detects for single processes.
// Processes of one zone that fail together and in the same way form one fault, which lasts until all are back.
import type { Member } from "@azimuth/operator/members.ts";
import type { OutsideCause, OutsideFault } from "@azimuth/faults/outside-fault.ts";

interface Entry {
  readonly id: string;
  readonly cause: OutsideCause;
  readonly zone: string | null;
  readonly processes: Set<string>;
  since: number;
  ended: number | null;
  hasRestarted: boolean;
}

const faultsMax = 1_000;
/** The largest difference between the starts of the parts of one fault. */
const togetherMs = 2_000;
const predicates: Readonly<Record<OutsideCause, readonly [singular: string, plural: string]>> = {
  "shutdown": ["was shut down", "were shut down"],
  "no-response": ["stopped responding", "stopped responding"],
  "restart": ["was restarted", "were restarted"],
};

export class OutsideFaultLog {
  readonly #members: readonly Member[];
  readonly #entries: Entry[] = [];
  readonly #activeByProcess = new Map<string, Entry>();

  constructor(members: readonly Member[]) {
    this.#members = members;
  }

  get faults(): readonly OutsideFault[] {
    return this.#entries.map((entry) => {
      const { id, cause, since, ended, hasRestarted } = entry;
      const processes = [...entry.processes].toSorted();
      const zone = this.#isWholeZone(entry) && entry.zone !== null && { zone: entry.zone };
      return { id, cause, processes, ...zone, sentence: this.#describe(entry, processes), since, ended, hasRestarted };
    });
  }

  isDown(name: string): boolean {
    return this.#activeByProcess.has(name);
  }

  /** Begins a fault of this process, unless it has one. */
  begin({ name, zone }: Member, cause: OutsideCause, since: number): void {
    if (this.isDown(name)) return;
    let entry = [...this.#activeByProcess.values()].find((other) =>
      zone !== null && other.zone === zone && other.cause === cause && Math.abs(other.since - since) <= togetherMs);
    if (entry === undefined) {
      entry = { id: `${name} ${since}`, cause, zone, processes: new Set(), since, ended: null, hasRestarted: false };
      this.#entries.push(entry);
      const oldest = this.#entries.findIndex(({ ended }) => ended !== null);
      if (this.#entries.length > faultsMax && oldest !== -1) this.#entries.splice(oldest, 1);
    }
    entry.processes.add(name);
    entry.since = Math.min(entry.since, since);
    this.#activeByProcess.set(name, entry);
  }

  noteRestart(name: string): void {
    const entry = this.#activeByProcess.get(name);
    if (entry !== undefined) entry.hasRestarted = true;
  }

  /** Ends the part that this process has in a fault, if it has one. */
  end(name: string, at: number): void {
    const entry = this.#activeByProcess.get(name);
    this.#activeByProcess.delete(name);
    if (entry !== undefined && ![...this.#activeByProcess.values()].includes(entry)) entry.ended = at;
  }

  #isWholeZone({ zone, processes }: Entry): boolean {
    return processes.size === this.#members.filter((member) => member.zone === zone).length;
  }

  #describe(entry: Entry, processes: readonly string[]): string {
    const { cause, zone } = entry;
    const [singular, plural] = predicates[cause];
    const isZone = this.#isWholeZone(entry);
    const text = processes.length === 1 ? `${processes[0]} ${singular}`
      : isZone ? `${zone} ${singular}` : `${processes.slice(0, -1).join(", ")} and ${processes.at(-1)} ${plural}`;
    return `${text} (not injected)`;
  }
}
