// Holds the requests of the router's record (recorder.ts) by their numbers, the newest in place of the oldest. Objects
// that live for 20,000 requests are copied twice by the garbage collector, which cost a fifth of the router's time. So
// the usual request leaves no object here: its times, ids and key go into memory that is used again, and the rest it
// shares with an earlier request that was alike. Requests with several keys or with their documents are kept whole.
import type { KeptKey } from "./item-keys.ts";
import type { KeptRequest } from "./recorded-request.ts";

/** For the texts of one request, one byte for each character: its id, the SDK's id of the call, and its key. */
const textBytesMax = 192;
/** Where a request's numbers lie among those of its place. */
const at = { began: 0, ended: 1, status: 2, bytes: 3, idEnd: 4, invocationEnd: 5, keyEnd: 6 } as const;
const numbersPerPlace = 7;
/** Earlier requests with which a new one is compared. */
const modelsMax = 16;

export class RequestRing {
  /** Of each place the request itself or, if the place has texts, one that was alike. */
  readonly #requests: (KeptRequest | undefined)[];
  readonly #numbers: Float64Array;
  readonly #texts: Buffer;
  readonly #models: KeptRequest[] = [];
  #nextModel = 0;

  constructor(places: number) {
    this.#requests = Array.from({ length: places });
    this.#numbers = new Float64Array(places * numbersPerPlace);
    this.#texts = Buffer.allocUnsafeSlow(places * textBytesMax);
  }

  set(number: number, request: KeptRequest): void {
    const { requestId, invocation = "", keys, documents } = request;
    const place = number % this.#requests.length;
    const numbers = this.#numbers;
    const first = place * numbersPerPlace;
    const texts = keys.length === 1 && documents === undefined ? requestId + invocation + keys[0]!.bytes : "";
    const isPacked = texts !== "" && texts.length <= textBytesMax;
    numbers[first + at.began] = request.began;
    numbers[first + at.ended] = request.ended;
    numbers[first + at.status] = request.status;
    numbers[first + at.bytes] = request.bytes;
    numbers[first + at.idEnd] = requestId.length;
    numbers[first + at.invocationEnd] = requestId.length + invocation.length;
    numbers[first + at.keyEnd] = isPacked ? this.#texts.write(texts, place * textBytesMax, "latin1") : 0;
    this.#requests[place] = isPacked ? this.#modelOf(request) : request;
  }

  get(number: number): KeptRequest {
    const place = number % this.#requests.length;
    const request = this.#requests[place] as KeptRequest;
    const read = (offset: number): number => this.#numbers[place * numbersPerPlace + offset] as number;
    if (read(at.keyEnd) === 0) return { ...request, status: read(at.status) };
    const texts = this.#texts.toString("latin1", place * textBytesMax, place * textBytesMax + read(at.keyEnd));
    return {
      ...request,
      requestId: texts.slice(0, read(at.idEnd)),
      invocation: request.invocation === undefined ? undefined : texts.slice(read(at.idEnd), read(at.invocationEnd)),
      keys: [{ ...request.keys[0] as KeptKey, bytes: texts.slice(read(at.invocationEnd)) }],
      began: read(at.began), ended: read(at.ended), status: read(at.status), bytes: read(at.bytes),
    };
  }

  setStatus(number: number, status: number): void {
    this.#numbers[(number % this.#requests.length) * numbersPerPlace + at.status] = status;
  }

  /** Returns the bytes that the request counted for. */
  remove(number: number): number {
    const place = number % this.#requests.length;
    this.#requests[place] = undefined;
    return this.#numbers[place * numbersPerPlace + at.bytes] as number;
  }

  #modelOf(request: KeptRequest): KeptRequest {
    for (const model of this.#models) if (isAlike(model, request)) return model;
    this.#models[this.#nextModel] = request;
    this.#nextModel = (this.#nextModel + 1) % modelsMax;
    return request;
  }
}

/** In all that a place does not hold itself. Both have one key. */
function isAlike(one: KeptRequest, other: KeptRequest): boolean {
  return one.operation === other.operation && one.replicas === other.replicas && one.error === other.error
    && one.keys[0]!.tableId === other.keys[0]!.tableId && one.keys[0]!.isRange === other.keys[0]!.isRange
    && one.hindrances === other.hindrances && one.disturbance === other.disturbance
    && one.isRecognised === other.isRecognised && (one.invocation === undefined) === (other.invocation === undefined)
    && one.attempts === other.attempts && one.accessKeyId === other.accessKeyId && one.remote === other.remote
    && one.userAgent === other.userAgent
    && isSameList(one.planned, other.planned) && isSameList(one.mentioned, other.mentioned);
}

function isSameList(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one.length === other.length && one.every((each, position) => each === other[position]);
}
