// A part of a shard's records that goes to a function one batch after the other: all records of an item are in one
// lane. A batch that fails is repeated, later and later, until the function takes it or its mapping says to give it up.
// A mapping that bisects has it in halves first, which does not count as another attempt.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { streamRetentionMs } from "@azimuth/streams/limits.ts";
import type { Entry, StreamRecord } from "../stream-source.ts";
import { handledOf } from "./batch-failures.ts";
import { functionEvent, givenUpMessage, type GivenUp } from "./function-event.ts";
import type { Answer, FunctionInvoker } from "./function-invoker.ts";
import { functionArn, type Mapping, type Place } from "./mapping.ts";

export interface LaneDeps {
  readonly clock: Clock;
  readonly invoker: FunctionInvoker;
  readonly place: Place;
  readonly shard: string;
  newRequestId(): string;
  /** Told how each call ended; undefined: well. */
  noted(error: string | undefined, records: number): void;
}

export interface LaneEntry {
  readonly entry: Entry;
  /** As the function gets it. */
  readonly text: string;
}

/** Records that are given up once the destination has the message. */
interface Owed {
  readonly count: number;
  readonly message: object;
}

const retryFirstMs = 250;
const retryLastMs = 30_000;

export class Lane {
  readonly #deps: LaneDeps;
  readonly #batchMax: number;
  readonly #entries: LaneEntry[];
  /** Sizes of the batches that come next. One that failed is repeated as it was. */
  #sizes: number[] = [];
  /** Calls with the first of them. */
  #attempts = 0;
  #failuresInRow = 0;
  #retryAt = 0;
  #owed: Owed | undefined;
  #lastError: "Unhandled" | null | undefined;

  constructor(deps: LaneDeps, entries: readonly LaneEntry[], batchMax: number) {
    this.#deps = deps;
    this.#entries = [...entries];
    this.#batchMax = batchMax;
  }

  /** Not done with. */
  get entries(): readonly LaneEntry[] {
    return this.#entries;
  }

  /** Calls the function with the next batch, if it is time. */
  async step(mapping: Mapping): Promise<void> {
    const { clock, invoker, place, newRequestId, noted } = this.#deps;
    if (this.#entries.length === 0 || clock.now() < this.#retryAt) return;
    if (this.#owed !== undefined) return this.#tell(mapping, this.#owed);
    this.#sizes[0] ??= Math.min(this.#batchMax, this.#entries.length);
    const batch = this.#entries.slice(0, this.#sizes[0]);
    const records = batch.map(({ entry }) => entry.record);
    const given = { requestId: newRequestId(), functionArn: functionArn(mapping, place) };
    const young = records.findIndex((record) => !this.#isTooOld(record, mapping));
    if (young !== 0) {
      const old = young < 0 ? records : records.slice(0, young);
      return this.#giveUp(mapping, old, { ...given, condition: "RecordAgeExceeded" });
    }
    const event = functionEvent(batch.map(({ text }) => text));
    const answer = await invoker.call(mapping.functionName, { ...given, event });
    const handled = handledIn(answer, records, mapping);
    noted(handled === records.length ? undefined : errorOf(answer), handled);
    if (handled > 0) this.#drop(handled);
    if (handled === records.length) return;
    if (answer.kind === "unreachable") return this.#wait();
    this.#lastError = answer.kind === "failed" ? "Unhandled" : null;
    const left = records.length - handled;
    if (mapping.bisects && left > 1) {
      const half = Math.ceil(left / 2);
      this.#sizes.splice(0, 1, half, left - half);
      return this.#wait();
    }
    this.#attempts++;
    if (mapping.retries < 0 || this.#attempts <= mapping.retries) return this.#wait();
    return this.#giveUp(mapping, records.slice(handled), { ...given, condition: "RetryAttemptsExhausted" });
  }

  #isTooOld({ dynamodb }: StreamRecord, { recordAgeSeconds }: Mapping): boolean {
    const ageMs = this.#deps.clock.wallNow() - dynamodb.ApproximateCreationDateTime * 1000;
    return ageMs > (recordAgeSeconds < 0 ? streamRetentionMs : recordAgeSeconds * 1000);
  }

  #wait(): void {
    this.#retryAt = this.#deps.clock.now() + Math.min(retryLastMs, retryFirstMs * 2 ** this.#failuresInRow++);
  }

  /** The first records, of one batch. */
  #drop(count: number): void {
    this.#entries.splice(0, count);
    const [size = count, ...others] = this.#sizes;
    this.#sizes = size > count ? [size - count, ...others] : others;
    this.#attempts = 0;
    this.#failuresInRow = 0;
  }

  #giveUp(
    mapping: Mapping, records: readonly StreamRecord[],
    what: Pick<GivenUp, "requestId" | "functionArn" | "condition">,
  ): Promise<void> {
    const { clock, shard: shardId } = this.#deps;
    const message = givenUpMessage({
      ...what, functionError: this.#lastError, invocations: this.#attempts, streamArn: mapping.streamArn, shardId,
      records, now: clock.wallNow(),
    });
    // Only a bucket gets the records themselves. They are the first ones of the lane.
    const isBucket = /^arn:aws[a-z-]*:s3:/.test(mapping.onFailure ?? "");
    const texts = this.#entries.slice(0, records.length).map(({ text }) => text);
    this.#owed = { count: records.length, message: isBucket ? { ...message, payload: functionEvent(texts) } : message };
    return this.#tell(mapping, this.#owed);
  }

  /** What nobody would hear of is not given up. */
  async #tell({ onFailure = "" }: Mapping, { count, message }: Owed): Promise<void> {
    if (onFailure !== "" && !await this.#deps.invoker.send(destinationName(onFailure), message)) return this.#wait();
    this.#owed = undefined;
    this.#drop(count);
  }
}

/** The last part of an ARN: the name of a queue, a topic or a bucket. */
export function destinationName(arn: string): string {
  return arn.split(":").at(-1) ?? "";
}

function handledIn(answer: Answer, records: readonly StreamRecord[], { reportsFailures }: Mapping): number {
  if (answer.kind !== "returned") return 0;
  return reportsFailures ? handledOf(answer.output, records) : records.length;
}

function errorOf(answer: Answer): string {
  return answer.kind === "returned" ? "it reported records that it could not handle" : answer.error;
}
