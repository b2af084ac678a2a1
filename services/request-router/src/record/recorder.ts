// The request log: the most recent requests that this router served. Drills (fault experiments) and the console use it
// to check or show an application's traffic. It is bounded by count and by bytes; the oldest requests are dropped, and
// readers learn how many they missed.
//
// Times come from the monotonic clock, so the order of two requests is never reversed. They are reported as wall-clock
// times, using an offset that is corrected only when the wall clock has been set.
import type { KeyUse } from "@azimuth/aws-services/cloudwatch/insight-rules.ts";
import { BusyMap } from "@azimuth/foundation/busy-map.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { HotKey } from "@azimuth/operator/capacity-report.ts";
import type { BriefRequests, RecordDetail, RecordedRequests, RequestRecord } from "@azimuth/operator/request-record.ts";
import { singleItemOperations } from "@azimuth/operator/availability/slow-requests.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";
import { hotKeysIn, isThrottling } from "./hot-keys.ts";
import { keyValueTexts, locateKeys, type PartitionMap } from "./item-keys.ts";
import { describeRequest, isFirstSuccess, toRecordedRequest, type RecordedRequest } from "./recorded-request.ts";
import type { RequestState } from "./request-state.ts";
import { RequestRing } from "./request-ring.ts";
import type { RequestTraces } from "./request-traces.ts";

export interface RecorderOptions {
  readonly router: string;
  /** The region that records name; undefined if the cluster has only one. */
  readonly region?: string | undefined;
  readonly clock: Pick<Clock, "now" | "wallNow">;
  /** The default level of detail. */
  readonly detail: RecordDetail;
  readonly limits?: RecordLimits;
  /** Absent: records name no partitions. */
  readonly map?: PartitionMap;
  /** Absent: requests are not traced. */
  readonly traces?: RequestTraces | undefined;
}

export interface RecordLimits {
  readonly requestsMax: number;
  readonly bytesMax: number;
  /** The maximum size of one page of `read`. */
  readonly readBytesMax: number;
}

const defaultLimits: RecordLimits = { requestsMax: 20_000, bytesMax: 64 << 20, readBytesMax: 8 << 20 };
/** How far the wall clock may drift from the monotonic clock before the offset is corrected. */
const clockErrorMsMax = 500;
/** The number of requests in progress that `read` reports. */
const pendingMax = 200;

export class Recorder {
  readonly #options: RecorderOptions;
  readonly #limits: RecordLimits;
  readonly #ring: RequestRing;
  /** The IDs of the requests in progress, oldest first. */
  readonly #pending = new BusyMap<RequestState, string>();
  #newest = 0;
  #oldest = 1;
  #bytes = 0;
  #override: { readonly detail: RecordDetail; readonly until: number } | undefined;
  /** The wall-clock time of the monotonic clock's zero. */
  #startedAt: number;
  /** Identifies this run of the process, so that readers notice a restart. */
  readonly #run: string;

  constructor(options: RecorderOptions) {
    this.#options = options;
    this.#limits = options.limits ?? defaultLimits;
    this.#ring = new RequestRing(this.#limits.requestsMax);
    this.#startedAt = this.#wallOffset();
    this.#run = String(Math.round(options.clock.wallNow()));
  }

  get detail(): RecordDetail {
    if (this.#override !== undefined && this.#options.clock.now() >= this.#override.until) this.#override = undefined;
    return this.#override?.detail ?? this.#options.detail;
  }

  get traces(): RequestTraces | undefined {
    return this.#options.traces;
  }

  /** The number of the latest recorded request. */
  get newest(): number {
    return this.#newest;
  }

  /** Whether any request has been dropped from the log. */
  get hasDiscarded(): boolean {
    return this.#oldest > 1;
  }

  /** Overrides the level of detail for the next `forMs` milliseconds. */
  ask(detail: RecordDetail, forMs: number): void {
    this.#override = { detail, until: this.#options.clock.now() + forMs };
  }

  /** Notes a request in progress, until `record` is called for it, and starts its trace. */
  begin(request: RouterRequest, requestState: RequestState): void {
    const inProgress = this.#pending.size;
    this.#pending.set(requestState, request.id);
    if (this.detail !== "off") requestState.segment = this.traces?.begin(request, requestState.began, inProgress);
  }

  /** Records a completed request. `ended` is by the monotonic clock. */
  record(request: RouterRequest, requestState: RequestState, response: HttpResponse, ended: number): void {
    this.#pending.delete(requestState);
    const { detail } = this;
    if (detail === "off") return;
    const recorded = toRecordedRequest(request, requestState, response, ended, detail === "full");
    this.traces?.finish(request, requestState, response, recorded);
    const number = this.#newest + 1;
    if (number - this.#oldest >= this.#limits.requestsMax) this.#forgetOldest();
    this.#ring.set(number, recorded);
    this.#newest = number;
    this.#bytes += recorded.bytes;
    while (this.#bytes > this.#limits.bytesMax && this.#oldest < number) this.#forgetOldest();
  }

  /** Marks a request whose client disconnected before the response. */
  unanswered(requestId: string): void {
    this.traces?.unanswered(requestId);
    for (let number = this.#newest; number >= this.#oldest; number--) {
      if (this.#ring.get(number).requestId === requestId) return this.#ring.setStatus(number, 0);
    }
  }

  /** Returns the requests after number `after`. A number not yet reached is from an earlier process, and means 0. */
  read(after: number, limit: number): RecordedRequests {
    const last = after > this.#newest ? 0 : after;
    const first = Math.max(last + 1, this.#oldest);
    const difference = this.#wallOffset();
    if (Math.abs(difference - this.#startedAt) > clockErrorMsMax) this.#startedAt = difference;
    const requests: RequestRecord[] = [];
    let bytes = 0;
    for (let number = first; number <= this.#newest && requests.length < limit; number++) {
      const recorded = this.#ring.get(number);
      bytes += recorded.bytes;
      if (bytes > this.#limits.readBytesMax && requests.length > 0) break;
      requests.push(this.#describe(recorded, number));
    }
    const { router, clock } = this.#options;
    const now = this.#startedAt + clock.now();
    const pending = [...this.#pending]
      .slice(0, pendingMax)
      .map(([{ isDelayed }, requestId]) => ({ requestId, isDelayed }));
    const missed = first - last - 1;
    return {
      router,
      run: this.#run,
      detail: this.detail,
      now,
      clockZero: this.#startedAt,
      missed,
      requests,
      pending,
      newest: this.#newest,
    };
  }

  /** Like `read`, but reduces most requests to two integers: their age and their duration. */
  readBrief(after: number, limit: number): BriefRequests {
    const page = this.read(after, 0);
    const first = Math.max(after > this.#newest ? 1 : after + 1, this.#oldest);
    const last = Math.min(this.#newest, first + limit - 1);
    const requests: RequestRecord[] = [];
    type Growing = { userAgent: string; isSingleItem: boolean; agesMs: number[]; durationsUs: number[] };
    const [ofItems, ofOthers] = [new Map<string, Growing>(), new Map<string, Growing>()];
    for (let number = first; number <= last; number++) {
      const outline = this.#ring.outline(number);
      if (!isFirstSuccess(outline)) {
        const recorded = this.#ring.get(number);
        requests.push(this.#describe({ ...recorded, keys: [], writes: undefined, documents: undefined }, number));
        continue;
      }
      const { operation, userAgent = "", began, ended } = outline;
      const isSingleItem = singleItemOperations.includes(operation);
      const successesByAgent = isSingleItem ? ofItems : ofOthers;
      let successes = successesByAgent.get(userAgent);
      if (successes === undefined) {
        successesByAgent.set(userAgent, (successes = { userAgent, isSingleItem, agesMs: [], durationsUs: [] }));
      }
      successes.agesMs.push(Math.round(page.now - this.#startedAt - ended));
      successes.durationsUs.push(Math.round((ended - began) * 1_000));
    }
    return { ...page, requests, last, successes: [...ofItems.values(), ...ofOthers.values()] };
  }

  /** Returns the hot keys among the recorded requests. */
  hotKeys(): readonly HotKey[] {
    return hotKeysIn(this.all());
  }

  /** Returns the requests that ended last, newest first. */
  latest({ countMax, ageMsMax }: { readonly countMax: number; readonly ageMsMax: number }): readonly RecordedRequest[] {
    const since = this.#options.clock.now() - ageMsMax;
    const requests: RecordedRequest[] = [];
    for (let number = this.#newest; number >= this.#oldest && requests.length < countMax; number--) {
      const request = this.#ring.get(number);
      if (request.ended < since) break;
      requests.push(request);
    }
    return requests;
  }

  /** Yields each access to an item of the table after request number `after`, with its full or its partition key. */
  *keyUses(table: TableDefinition, of: "item" | "partition", after = 0): Iterable<KeyUse> {
    for (let number = Math.max(after + 1, this.#oldest); number <= this.#newest; number++) {
      // Each rule of each table reads every request.
      if (!this.#ring.hasKeyOf(number, table.tableId)) continue;
      const { keys, error, began } = this.#ring.get(number);
      for (const key of keys) {
        if (key.tableId !== table.tableId || (key.isRange && of === "item")) continue;
        const { partition, sort } = keyValueTexts({ ...key, isRange: of === "partition" }, table);
        const values = sort === undefined ? [partition] : [partition, sort];
        yield { key: values, at: this.#startedAt + began, isThrottled: isThrottling(error) };
      }
    }
  }

  #describe(recorded: RecordedRequest, number: number): RequestRecord {
    const { region, map } = this.#options;
    const record = describeRequest(recorded, number, this.#startedAt);
    const partitions = map && locateKeys(recorded.keys, recorded.planned, map);
    return Object.assign(record, partitions && { partitions }, region !== undefined && { region });
  }

  #wallOffset(): number {
    const { clock } = this.#options;
    return clock.wallNow() - clock.now();
  }

  /** Yields the recorded requests, the oldest first. */
  *all(): Iterable<RecordedRequest> {
    for (let number = this.#oldest; number <= this.#newest; number++) yield this.#ring.get(number);
  }

  #forgetOldest(): void {
    this.#bytes -= this.#ring.remove(this.#oldest++);
  }
}
