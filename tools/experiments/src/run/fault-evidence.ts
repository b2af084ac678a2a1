// Finds the steps that affected no request, and so tested nothing. For a fault that selects requests, the evidence is
// in the routers' request logs, as in a drill. A log is bounded and ends with its process, so it is read throughout the
// run, and before each fault. Any other step needs a call of the load, of a kind that the catalog says it affects.
import { mayAffect } from "@azimuth/faults/affected-requests.ts";
import { isRequestFault, isResponseFault, type RequestFault } from "@azimuth/faults/fault-names.ts";
import { doesNothing, needsResult, propertiesOf } from "@azimuth/faults/fault-properties.ts";
import { matchesKeyText, namesKeys } from "@azimuth/faults/key-filter.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { injectedEffect } from "@azimuth/faults/legacy-names.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import { profileOf } from "@azimuth/runs/loads/all-loads.ts";
import type { Tables } from "@azimuth/runs/loads/load.ts";
import type { RecordedRequest } from "@azimuth/runs/record/recorded-request.ts";
import type { StepSpan } from "@azimuth/runs/record/run-record.ts";
import type { World } from "@azimuth/simulation/world/world.ts";
import type { Point } from "../plan/experiment.ts";

export interface WatchedStep {
  /** Undefined for a `node` step. */
  readonly fault?: FaultSpec;
  readonly span: StepSpan;
  readonly isOptional?: boolean;
}

type ResponseFault = Extract<RequestFault, { readonly kind: "responses" | "endpoint" }>;

interface SelectingStep extends WatchedStep {
  readonly fault: ResponseFault;
  readonly processes: readonly string[];
}

export class FaultEvidence {
  readonly #world: World;
  readonly #point: Point;
  readonly #tables: Tables;
  /** The selecting faults without evidence so far, each with the virtual time at which it began. */
  readonly #beganByFault = new Map<SelectingStep, number>();
  readonly #others: WatchedStep[] = [];
  /** The faults whose parameters make them do nothing. */
  readonly #idle: WatchedStep[] = [];
  /** The number of the last record that was read from each log. A restarted router has a new log. */
  readonly #lastByLog = new WeakMap<object, number>();

  constructor(world: World, point: Point, tables: Tables) {
    this.#tables = tables;
    this.#world = world;
    this.#point = point;
  }

  /** Notes a step that begins now, in these processes. */
  watch(step: WatchedStep, processes: readonly string[] = []): void {
    const { fault } = step;
    const isIdle = fault !== undefined && doesNothing(fault);
    // A sweep may begin at a strength of zero.
    if (isIdle && this.#point.values.length === 0) this.#idle.push(step);
    else if (fault === undefined || !isResponseFault(fault)) this.#others.push(step);
    else if (!isIdle) this.#beganByFault.set({ ...step, fault, processes }, this.#world.now());
  }

  /** Returns the steps that have affected no request until the last `read`. `calls` are undefined without a load. */
  findUntested(calls: readonly RecordedRequest[] | undefined): readonly WatchedStep[] {
    // Without a load, a step that affects the whole cluster is the subject. A slow disk can then delay its elections.
    const isOfCluster = ({ fault }: WatchedStep): boolean =>
      fault === undefined || propertiesOf(fault).affects === "all";
    const isTested = (step: WatchedStep): boolean =>
      calls === undefined
        ? this.#others.some(isOfCluster) && !(step.fault && isRequestFault(step.fault))
        : calls.some((call) => this.#meets(step, call));
    return [...this.#idle, ...this.#beganByFault.keys(), ...this.#others.filter((step) => !isTested(step))];
  }

  #meets({ fault, span }: WatchedStep, call: RecordedRequest): boolean {
    const { affects, duration } = fault === undefined ? {} : propertiesOf(fault);
    if (affects === "impaired" && this.#others.length === 1) return false;
    // The effects of a restart, a lost disk or a change of nodes outlast the step.
    const ended = duration === "required" ? span.ended : Infinity;
    const periods =
      fault && needsResult(fault) ? call.attempts.filter(({ outcome }) => outcome === "completed") : [call];
    if (periods.every((period) => period.ended < span.began || period.began > ended)) return false;
    const isConsistent = call.isConsistent ?? !profileOf(this.#point.load).hasEventualReads;
    return fault === undefined || mayAffect(fault, { ...call, isConsistent });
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
  #affects(fault: ResponseFault, request: RequestRecord): boolean {
    const { operation, keys, tables } = request;
    const hasKey = (text: string): boolean =>
      tables.some((table) => matchesKeyText(fault, text, this.#tables[table] ?? []));
    return (
      injectedEffect(request) === effectOf(fault) &&
      (fault.operation ?? operation) === operation &&
      (fault.table === undefined || tables.includes(fault.table)) &&
      (!namesKeys(fault) || keys.some(hasKey))
    );
  }

  /** A response that is held beyond the run's end has no record. It is evidence if only this fault can hold it. */
  #holdsAlone(fault: ResponseFault): boolean {
    const holding = this.#point.faults.filter((step) => ["late", "silent"].includes(effectOf(step.fault)));
    return holding.length === 1 && holding[0]?.fault === fault;
  }
}

function effectOf(fault: FaultSpec): string {
  return isResponseFault(fault) ? fault.effect : "";
}
