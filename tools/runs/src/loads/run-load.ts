// Runs a load as several clients, on a real or a virtual clock, and records their requests. The load is open-loop:
// actions begin on a schedule, even while earlier ones wait. Otherwise a stall of the database would look like one slow
// request.
import { assert } from "@azimuth/foundation/assert.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import { auditorSuffix } from "@azimuth/operator/request-record.ts";
import type { Service } from "@azimuth/operator/signed-client.ts";
import {
  isRegularRejection,
  requestKindOf,
  type ItemKey,
  type RecordedAttempt,
  type RecordedRequest,
} from "../record/recorded-request.ts";
import { findLoad, profileOf } from "./all-loads.ts";
import { arrivalTimes } from "./kv-distributions.ts";
import type { LoadSpec, RegionPlan } from "./load-spec.ts";
import {
  LoadError,
  makeTable,
  type Load,
  type LoadAudit,
  type LoadProfile,
  type RunningLoad,
  type Tables,
} from "./load.ts";
import { itemsIn, ServiceClient, tablesIn, type EndedCall, type ServiceDeps } from "./service-client.ts";

export interface LoadOptions {
  readonly spec: LoadSpec;
  readonly service: Service;
  readonly plan: RegionPlan;
  /** The source of the load's own choices. */
  readonly random: Random;
  /** The limit on pending actions. Further ones are omitted. */
  readonly pendingMax: number;
  readonly recordsRequests: boolean;
}

/** Each client has its own user agent in the request log. */
const defaultClients = 8;

export class LoadRunner implements RunningLoad {
  /** The requests in the order of their ends, with the times of the monotonic clock. */
  readonly requests: RecordedRequest[] = [];
  /** The number of actions that were omitted, because too many were pending. */
  omitted = 0;
  readonly #deps: ServiceDeps;
  readonly #options: LoadOptions;
  readonly #profile: LoadProfile;
  readonly #load: Load;
  readonly #auditor: ServiceClient;
  readonly #ending = new Ending();
  readonly #pending = new Set<Promise<void>>();
  /** The first exception of an action. */
  #failure: Error | undefined;

  constructor(deps: ServiceDeps, options: LoadOptions) {
    const { spec, service, plan, random } = options;
    const definition = findLoad(spec.name);
    assert(definition?.create !== undefined, `there is no built-in load ${spec.name}`);
    this.#deps = deps;
    this.#options = options;
    this.#profile = profileOf(spec);
    this.#load = definition.create({ clock: deps.clock, random }, plan, spec);
    this.#auditor = new ServiceClient(deps, service, spec.name + auditorSuffix);
  }

  get tables(): Tables {
    return this.#profile.tables;
  }

  get isIdle(): boolean {
    return this.#pending.size === 0;
  }

  async setUp(): Promise<void> {
    for (const [table, keys] of Object.entries(this.#profile.tables)) {
      await makeTable(this.#deps.clock, this.#auditor, table, keys);
    }
    await this.#load.setUp?.(this.#auditor);
  }

  /** Begins actions from now on, for the given time or until `stop`. */
  start(durationMs = Infinity): void {
    void this.#pace(durationMs);
  }

  /** Resolves when the last action has ended. */
  async stop(): Promise<void> {
    this.#ending.end();
    await Promise.all(this.#pending);
  }

  /** An exception of an action, or items that cannot be read, leave the invariants untested. */
  async audit(isDestroyed?: (item: ItemKey) => boolean): Promise<LoadAudit> {
    const untested = (message: string): LoadAudit => ({ passed: false, isUntested: true, message });
    if (this.#failure !== undefined) return untested(`an action threw ${String(this.#failure)}`);
    return this.#load.audit(this.#auditor, isDestroyed).catch((error: unknown) => {
      if (!(error instanceof LoadError)) throw error;
      return untested(`its items could not be read: ${error.message}`);
    });
  }

  async #pace(durationMs: number): Promise<void> {
    const { clock } = this.#deps;
    const { spec, service, random, recordsRequests } = this.#options;
    const deps = { ...this.#deps, record: recordsRequests ? (call: EndedCall) => this.#record(call) : undefined };
    const clients = Array.from(
      { length: spec.clients ?? defaultClients },
      (_, at) => new ServiceClient(deps, service, `${spec.name}-${at + 1}`, spec.timeoutMs),
    );
    const isEven = this.#profile.arrivals === "even";
    const times = isEven ? evenTimes(spec.perSecond) : arrivalTimes(this.#profile.rate, random.split("arrivals"));
    const began = clock.now();
    let number = 0;
    for (const atMs of times) {
      if (atMs >= durationMs) return;
      const waitMs = began + atMs - clock.now();
      // A timer takes at least a millisecond, which would spread out the random arrivals that are already due.
      if (isEven ? number > 0 : waitMs > 0) await sleep(clock, waitMs, this.#ending);
      if (this.#ending.isOver) return;
      this.#act(clients[number++ % clients.length] as ServiceClient);
    }
  }

  #act(client: ServiceClient): void {
    if (this.#pending.size >= this.#options.pendingMax) {
      this.omitted++;
      return;
    }
    const action = this.#load
      .act(client)
      .catch((error: Error) => void (this.#failure ??= error))
      .then(() => void this.#pending.delete(action));
    this.#pending.add(action);
  }

  #record({ operation, input, attempts, answer }: EndedCall): RecordedRequest {
    const request = {
      operation,
      attempts,
      kind: requestKindOf(operation, () => JSON.stringify(input)),
      tables: tablesIn(input),
      items: itemsIn(input, this.#profile.tables),
      began: (attempts[0] as RecordedAttempt).began,
      ended: (attempts.at(-1) as RecordedAttempt).ended,
      hasSucceeded: answer.kind === "ok" || (answer.kind === "refused" && isRegularRejection(answer.error)),
      stalenessMs: 0,
    };
    this.requests.push(request);
    return request;
  }
}

function* evenTimes(perSecond: number): Generator<number> {
  for (let number = 0; ; number++) yield (number * 1_000) / perSecond;
}
