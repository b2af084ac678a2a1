// Finds the faults of requests (`responses`, `endpoint`, `stale-reads`) that affected no request, and so tested
// nothing. As in a drill, the evidence is in the routers' request logs. A log is bounded and ends with its process, so
// it is read throughout the run, and before each fault.
import { isResponseFault, type RequestFault } from "@azimuth/faults/fault-names.ts";
import { matchesKey, namesKeys } from "@azimuth/faults/key-filter.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { profileOf } from "@azimuth/runs/loads/all-loads.ts";
import type { Tables } from "@azimuth/runs/loads/load.ts";
import type { World } from "@azimuth/simulation/world/world.ts";
import type { Point } from "../plan/experiment.ts";

export interface WatchedFault {
  readonly fault: RequestFault;
  readonly description: string;
  readonly processes: readonly string[];
  readonly isOptional: boolean;
}

export class FaultEvidence {
  readonly #world: World;
  readonly #point: Point;
  readonly #tables: Tables;
  /** The faults without evidence so far, each with the virtual time at which it began. */
  readonly #beganByFault = new Map<WatchedFault, number>();
  /** The number of the last record that was read from each log. A restarted router has a new log. */
  readonly #lastByLog = new WeakMap<object, number>();

  constructor(world: World, point: Point, tables: Tables) {
    this.#tables = tables;
    this.#world = world;
    this.#point = point;
  }

  /** The faults that have affected no request until the last `read`. */
  get untested(): readonly WatchedFault[] {
    return [...this.#beganByFault.keys()];
  }

  /** Notes a fault that begins now. */
  watch(fault: WatchedFault): void {
    this.#beganByFault.set(fault, this.#world.now());
  }

  /** Reads the records that are new since the last call. */
  read(): void {
    for (const { name, life } of this.#world.routers.values()) {
      const log = life?.router.recorder;
      for (let hasMore = true; log !== undefined && hasMore;) {
        const watched = [...this.#beganByFault].filter(([{ processes }]) => processes.includes(name));
        const page = log.read(this.#lastByLog.get(log) ?? 0, watched.length === 0 ? 0 : Infinity);
        const { newest = 0, pending = [] } = page;
        const last = page.requests.at(-1)?.number ?? newest;
        this.#lastByLog.set(log, last);
        hasMore = last < newest;
        // A record has the router's wall-clock time, which a fault may have changed.
        const offsetMs = this.#world.now() - page.now;
        for (const [each, began] of watched) {
          const { fault } = each;
          const isAffected = (request: RequestRecord): boolean => {
            const sinceMs = request.began + offsetMs - began;
            return sinceMs >= 0 && sinceMs <= (fault.forMs ?? Infinity) && this.#affects(fault, request);
          };
          const isHolding = pending.some(({ isDelayed }) => isDelayed) && this.#holdsAlone(fault);
          if (isHolding || page.requests.some(isAffected)) this.#beganByFault.delete(each);
        }
      }
    }
  }

  /** The filters tell apart simultaneous faults with the same effect. */
  #affects(fault: RequestFault, request: RequestRecord): boolean {
    const { operation, keys, tables } = request;
    const profile = profileOf(this.#point.load);
    if (fault.kind === "stale-reads") return /GetItem$|^(Query|Scan)$/.test(operation) && profile.hasEventualReads;
    const hasKey = (text: string): boolean =>
      tables.some((table) => {
        const key = JSON.parse(text) as Readonly<Record<string, Readonly<Record<string, string>>>>;
        const [partition, sort] = (this.#tables[table] ?? []).map((name = "") => Object.values(key[name] ?? {})[0]);
        return partition !== undefined && matchesKey(fault, { partition, sort });
      });
    return (
      injectedEffect(request) === effectOf(fault) &&
      (fault.operation ?? operation) === operation &&
      (fault.table === undefined || tables.includes(fault.table)) &&
      (!namesKeys(fault) || keys.some(hasKey))
    );
  }

  /** A response that is held beyond the run's end has no record. It is evidence if only this fault can hold it. */
  #holdsAlone(fault: RequestFault): boolean {
    const holding = this.#point.faults.filter((step) => ["late", "silent"].includes(effectOf(step.fault)));
    return holding.length === 1 && holding[0]?.fault === fault;
  }
}

function effectOf(fault: FaultSpec): string {
  return isResponseFault(fault) ? fault.effect : "";
}
