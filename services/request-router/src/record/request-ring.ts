// The ring buffer of the request log (recorder.ts), indexed by request number. Objects that live for 20,000 requests
// are copied twice by the garbage collector, which would cost a fifth of the router's CPU time. So a typical request
// leaves no object here: its times, IDs and key go into preallocated memory, and it shares all other fields with a
// similar earlier request, its template. Requests with several keys, bodies or versions are stored as objects.
import type { RecordedKey } from "./item-keys.ts";
import type { RecordedRequest, RequestOutline } from "./recorded-request.ts";

/** The bytes per slot for a request's strings, in Latin-1: its ID, the SDK's invocation ID, and its key. */
const textBytesMax = 192;
/** The offsets of a request's numeric fields within its slot. */
const at = { began: 0, ended: 1, status: 2, bytes: 3, idEnd: 4, invocationEnd: 5, keyEnd: 6 } as const;
const numbersPerSlot = 7;
/** The number of templates with which a new request is compared. */
const templatesMax = 16;

export class RequestRing {
  /** For each slot, the request itself or, if the slot is packed, its template. */
  readonly #requests: (RecordedRequest | undefined)[];
  readonly #numbers: Float64Array;
  readonly #texts: Buffer;
  readonly #templates: RecordedRequest[] = [];
  #nextTemplate = 0;

  constructor(slots: number) {
    this.#requests = new Array<undefined>(slots).fill(undefined);
    this.#numbers = new Float64Array(slots * numbersPerSlot);
    this.#texts = Buffer.allocUnsafeSlow(slots * textBytesMax);
  }

  set(number: number, request: RecordedRequest): void {
    const { requestId, invocation = "", keys, documents, writes } = request;
    const slot = number % this.#requests.length;
    const numbers = this.#numbers;
    const first = slot * numbersPerSlot;
    const isTypical = keys.length === 1 && documents === undefined && writes === undefined;
    const texts = isTypical ? requestId + invocation + keys[0]!.bytes : "";
    const isPacked = texts !== "" && texts.length <= textBytesMax;
    numbers[first + at.began] = request.began;
    numbers[first + at.ended] = request.ended;
    numbers[first + at.status] = request.status;
    numbers[first + at.bytes] = request.bytes;
    numbers[first + at.idEnd] = requestId.length;
    numbers[first + at.invocationEnd] = requestId.length + invocation.length;
    numbers[first + at.keyEnd] = isPacked ? this.#texts.write(texts, slot * textBytesMax, "latin1") : 0;
    this.#requests[slot] = isPacked ? this.#templateOf(request) : request;
  }

  get(number: number): RecordedRequest {
    const slot = number % this.#requests.length;
    const request = this.#requests[slot] as RecordedRequest;
    const read = (offset: number): number => this.#numbers[slot * numbersPerSlot + offset] as number;
    if (read(at.keyEnd) === 0) return { ...request, status: read(at.status) };
    const texts = this.#texts.toString("latin1", slot * textBytesMax, slot * textBytesMax + read(at.keyEnd));
    return {
      ...request,
      requestId: texts.slice(0, read(at.idEnd)),
      invocation: request.invocation === undefined ? undefined : texts.slice(read(at.idEnd), read(at.invocationEnd)),
      keys: [{ ...(request.keys[0] as RecordedKey), bytes: texts.slice(read(at.invocationEnd)) }],
      began: read(at.began),
      ended: read(at.ended),
      status: read(at.status),
      bytes: read(at.bytes),
    };
  }

  /** Returns what the traffic statistics need, without the cost of decoding the request's strings. */
  outline(number: number): RequestOutline {
    const slot = number % this.#requests.length;
    const first = slot * numbersPerSlot;
    const { operation, userAgent, attempts, invocation } = this.#requests[slot] as RecordedRequest;
    return {
      operation,
      userAgent,
      attempts,
      hasInvocation: invocation !== undefined,
      began: this.#numbers[first + at.began] as number,
      ended: this.#numbers[first + at.ended] as number,
      status: this.#numbers[first + at.status] as number,
    };
  }

  /** Returns whether a request has a key of the table, without the cost of decoding its strings. */
  hasKeyOf(number: number, tableId: number): boolean {
    const { keys } = this.#requests[number % this.#requests.length] as RecordedRequest;
    return keys.some((key) => key.tableId === tableId);
  }

  setStatus(number: number, status: number): void {
    this.#numbers[(number % this.#requests.length) * numbersPerSlot + at.status] = status;
  }

  /** Clears a request's slot, and returns the size that the request counted for. */
  remove(number: number): number {
    const slot = number % this.#requests.length;
    this.#requests[slot] = undefined;
    return this.#numbers[slot * numbersPerSlot + at.bytes] as number;
  }

  #templateOf(request: RecordedRequest): RecordedRequest {
    for (const template of this.#templates) if (isAlike(template, request)) return template;
    this.#templates[this.#nextTemplate] = request;
    this.#nextTemplate = (this.#nextTemplate + 1) % templatesMax;
    return request;
  }
}

/** Returns whether two single-key requests agree in every field that a slot does not store itself. */
function isAlike(one: RecordedRequest, other: RecordedRequest): boolean {
  return (
    one.operation === other.operation &&
    one.replicas === other.replicas &&
    one.error === other.error &&
    one.keys[0]!.tableId === other.keys[0]!.tableId &&
    one.keys[0]!.isRange === other.keys[0]!.isRange &&
    one.retries === other.retries &&
    one.faultEffect === other.faultEffect &&
    one.bodyError === other.bodyError &&
    one.isRecognised === other.isRecognised &&
    (one.invocation === undefined) === (other.invocation === undefined) &&
    one.attempts === other.attempts &&
    one.accessKeyId === other.accessKeyId &&
    one.remote === other.remote &&
    one.userAgent === other.userAgent &&
    one.problems === other.problems &&
    one.instance === other.instance &&
    isSameList(one.planned, other.planned) &&
    isSameList(one.mentioned, other.mentioned)
  );
}

function isSameList(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((each, position) => each === other[position]);
}
