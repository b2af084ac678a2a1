// Keeps a record of the last requests that this router has answered, for drills and the console, which judge or show
// an application's traffic by it. The record is bounded by count and by bytes: the oldest requests are forgotten, and
// readers are told how many.
//
// Times are taken from the stopwatch, which never jumps, so that the order of two requests is never turned round.
// They are told as wall-clock times, by one difference that is only corrected when somebody has set the clock.
import type { KeyUse } from "@azimuth/aws-services/cloudwatch/insight-rules.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { HotKey } from "@azimuth/operator/capacity-report.ts";
import type { RecordDetail, RecordedRequests, RequestRecord } from "@azimuth/operator/request-record.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";
import { hotKeysIn, isThrottling } from "./hot-keys.ts";
import { keyText } from "./item-keys.ts";
import { describeRequest, keepRequest, type KeptRequest } from "./recorded-request.ts";
import type { RequestState } from "./request-state.ts";
import { RequestRing } from "./request-ring.ts";

export interface RecorderOptions {
  readonly router: string;
  readonly clock: Pick<Clock, "now" | "wallNow">;
  /** What is kept while nobody has asked for something else. */
  readonly detail: RecordDetail;
  readonly limits?: RecordLimits;
}

export interface RecordLimits {
  readonly requestsMax: number;
  readonly bytesMax: number;
  /** Of the documents in one answer to a reader, who then asks for the rest. */
  readonly readBytesMax: number;
}

const defaultLimits: RecordLimits = { requestsMax: 20_000, bytesMax: 64 << 20, readBytesMax: 8 << 20 };
/** The wall clock and the stopwatch may differ by so much before the clock counts as set. */
const clockErrorMsMax = 500;

export class Recorder {
  readonly #options: RecorderOptions;
  readonly #limits: RecordLimits;
  readonly #ring: RequestRing;
  #newest = 0;
  #oldest = 1;
  #bytes = 0;
  #asked: { readonly detail: RecordDetail; readonly until: number } | undefined;
  #startedAt: number;
  readonly #run: string;

  constructor(options: RecorderOptions) {
    this.#options = options;
    this.#limits = options.limits ?? defaultLimits;
    this.#ring = new RequestRing(this.#limits.requestsMax);
    this.#startedAt = this.#difference();
    this.#run = String(Math.round(options.clock.wallNow()));
  }

  get detail(): RecordDetail {
    if (this.#asked !== undefined && this.#options.clock.now() >= this.#asked.until) this.#asked = undefined;
    return this.#asked?.detail ?? this.#options.detail;
  }

  /** Keeps requests so from now on; after `forMs` as before. */
  ask(detail: RecordDetail, forMs: number): void {
    this.#asked = { detail, until: this.#options.clock.now() + forMs };
  }

  /** `ended`: by the stopwatch. */
  keep(request: RouterRequest, requestState: RequestState, answer: HttpResponse, ended: number): void {
    const { detail } = this;
    if (detail === "off") return;
    const kept = keepRequest(request, requestState, answer, ended, detail === "full");
    const number = this.#newest + 1;
    if (number - this.#oldest >= this.#limits.requestsMax) this.#forgetOldest();
    this.#ring.set(number, kept);
    this.#newest = number;
    this.#bytes += kept.bytes;
    while (this.#bytes > this.#limits.bytesMax && this.#oldest < number) this.#forgetOldest();
  }

  /** The client of a request did not wait for its answer. */
  unanswered(requestId: string): void {
    for (let number = this.#newest; number >= this.#oldest; number--) {
      if (this.#ring.get(number).requestId === requestId) return this.#ring.setStatus(number, 0);
    }
  }

  /** What came after the request of this number; a number that is not reached yet is of an earlier run. */
  read(after: number, limit: number): RecordedRequests {
    const last = after > this.#newest ? 0 : after;
    const first = Math.max(last + 1, this.#oldest);
    const difference = this.#difference();
    if (Math.abs(difference - this.#startedAt) > clockErrorMsMax) this.#startedAt = difference;
    const requests: RequestRecord[] = [];
    let bytes = 0;
    for (let number = first; number <= this.#newest && requests.length < limit; number++) {
      const kept = this.#ring.get(number);
      bytes += kept.bytes;
      if (bytes > this.#limits.readBytesMax && requests.length > 0) break;
      requests.push(describeRequest(kept, number, this.#startedAt));
    }
    const { router, clock } = this.#options;
    const now = this.#startedAt + clock.now();
    return { router, run: this.#run, detail: this.detail, now, missed: first - last - 1, requests };
  }

  /** Of the requests that are remembered. */
  hotKeys(): readonly HotKey[] {
    return hotKeysIn(this.#all());
  }

  /** Each request for an item of the table, with its key as text: of the item, or of its partition alone. */
  *keyUses(table: TableDefinition, of: "item" | "partition"): Iterable<KeyUse> {
    for (const { keys, error, began } of this.#all()) {
      for (const key of keys) {
        if (key.tableId !== table.tableId || (key.isRange && of === "item")) continue;
        const text = keyText({ ...key, isRange: of === "partition" }, [table]);
        if (text !== undefined) yield { key: text, at: this.#startedAt + began, isThrottled: isThrottling(error) };
      }
    }
  }

  #difference(): number {
    const { clock } = this.#options;
    return clock.wallNow() - clock.now();
  }

  *#all(): Iterable<KeptRequest> {
    for (let number = this.#oldest; number <= this.#newest; number++) yield this.#ring.get(number);
  }

  #forgetOldest(): void {
    this.#bytes -= this.#ring.remove(this.#oldest++);
  }
}
