// Collects the application's requests during a drill from the records that the routers keep. It reads them all the
// time, because a router forgets its oldest requests. Above a limit of memory it leaves out the documents of
// requests.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { RecordedRequests, RequestRecord } from "@azimuth/operator/request-record.ts";
import type { DrillDeps } from "./drill-deps.ts";
import { sleep, type Ending } from "./sleep.ts";
import { aheadOf, type Reading } from "./traffic/router-clock.ts";

const pollMs = 500;
/** A router that was broken may need so long until it answers again. */
const finalReadMsMax = 10_000;
/** The next question comes after `pollMs`, or later on a busy machine. */
const silenceMsMin = 2_000;
const requestsMax = 400_000;
const documentCharactersMax = 256 * 1024 * 1024;
/** The routers of one machine round their wall clocks to milliseconds. */
const routersDifferMs = 3;

export interface Silence {
  readonly began: number;
  readonly ended: number;
}

export class TrafficReader {
  readonly #deps: Pick<DrillDeps, "readRequests">;
  readonly #clock: Clock;
  readonly #after: Record<string, number> = {};
  readonly #runs = new Map<string, string>();
  /** By how much a router's clock is ahead of this process's. */
  readonly #aheadByStart = new Map<string, number>();
  #characters = 0;
  /** Of the application under test, in the order in which they were read; times are by this process's clock. */
  readonly requests: RequestRecord[] = [];
  /** Requests that a router had forgotten before they were read, or that were too many to keep. */
  missed = 0;
  /** Whether some documents were left out. */
  hasDroppedBodies = false;
  hasResponded = false;
  /** Times in which requests may have passed that are not noted; milliseconds since 1970, by this process's clock. */
  readonly gaps: Silence[] = [];
  /** When each router was asked last, of those that answered. */
  readonly #polledAtByRouter = new Map<string, number>();
  /** Times in which no router answered; milliseconds since 1970, by this process's clock. */
  readonly #silences: Silence[] = [];
  #heard = -Infinity;
  #restarts = 0;
  /** Routers that told of requests before, and did not answer when they were asked last. */
  silent: readonly string[] = [];

  readonly #restarted: () => void;

  /** `restarted`: told of each router that has been started anew, and forgot what it was asked for. */
  constructor(deps: Pick<DrillDeps, "readRequests">, clock: Clock, restarted: () => void = () => {}) {
    this.#deps = deps;
    this.#clock = clock;
    this.#restarted = restarted;
  }

  /** Leaves out what happened before now. */
  async begin(): Promise<void> {
    await this.read();
    this.#silences.length = 0;
    this.gaps.length = 0;
    this.requests.length = 0;
    this.missed = 0;
  }

  async follow(ending: Ending): Promise<void> {
    while (!ending.isOver) {
      await sleep(this.#clock, pollMs, ending);
      await this.read();
    }
  }

  /** By how much the times of two routers may differ; those of one do not. */
  get clockErrorMs(): number {
    return this.#runs.size > 1 ? routersDifferMs : 0;
  }

  /** Reads until the routers have nothing new. */
  async read(): Promise<void> {
    for (;;) {
      const asked = this.#clock.wallNow();
      const replies = await this.#deps.readRequests(this.#after);
      const heard = this.#clock.wallNow();
      const restartsBefore = this.#restarts;
      for (const reply of replies) this.#take(reply, { asked, heard });
      // A router that runs on may be too busy to answer.
      if (this.#restarts > restartsBefore && asked - this.#heard > silenceMsMin) {
        this.#silences.push({ began: this.#heard, ended: asked });
      }
      if (replies.length > 0) this.#heard = heard;
      if (replies.some(({ requests }) => requests.length > 0)) continue;
      const answered = new Set(replies.map(({ router }) => router));
      this.silent = [...this.#runs.keys()].filter((router) => !answered.has(router));
      return;
    }
  }

  /** When no router ran: none answered here until one was started anew, and none has noted a request. */
  get unserved(): readonly Silence[] {
    return this.#silences.flatMap((silence) => {
      // A router that was only too busy to answer has noted requests meanwhile.
      const served = this.requests.map(({ began }) => began).filter((at) => at > silence.began && at < silence.ended)
        .toSorted((one, other) => one - other);
      return [silence.began, ...served].map((began, at) => ({ began, ended: served[at] ?? silence.ended }))
        .filter(({ began, ended }) => ended - began >= silenceMsMin);
    });
  }

  /** Reads once more, and waits for routers that do not answer: the last requests may decide the verdict. */
  async readToEnd(): Promise<void> {
    const until = this.#clock.now() + finalReadMsMax;
    await this.read();
    while (this.silent.length > 0 && this.#clock.now() < until) {
      await sleep(this.#clock, pollMs);
      await this.read();
    }
  }

  #take({ router, run, now, missed, requests }: RecordedRequests, read: Reading): void {
    this.hasResponded = true;
    const known = this.#runs.get(router);
    const isNew = known !== undefined && known !== run;
    if (isNew || missed > 0) {
      this.gaps.push({ began: this.#polledAtByRouter.get(router) ?? -Infinity, ended: read.heard });
    }
    this.#polledAtByRouter.set(router, read.asked);
    this.#runs.set(router, run);
    if (isNew) {
      this.#restarts++;
      // It counts from 1 again, so this answer may lack its first requests.
      this.#after[router] = 0;
      this.#restarted();
      return;
    }
    this.missed += missed;
    // One difference for all requests of a run, or their order would change.
    const start = `${router} ${run}`;
    const shift = this.#aheadByStart.get(start) ?? aheadOf(now, read);
    this.#aheadByStart.set(start, shift);
    for (const request of requests) this.#keep(request, shift);
    const last = requests.at(-1);
    if (last !== undefined) this.#after[router] = last.number;
  }

  #keep(request: RequestRecord, shift: number): void {
    if (this.requests.length >= requestsMax) return void this.missed++;
    this.#characters += (request.input?.length ?? 0) + (request.output?.length ?? 0);
    const { input: _input, output: _output, ...outline } = request;
    const isTooMuch = this.#characters > documentCharactersMax;
    if (isTooMuch) this.hasDroppedBodies = true;
    const kept = isTooMuch ? outline : request;
    this.requests.push(shift === 0 ? kept : { ...kept, began: kept.began - shift, ended: kept.ended - shift });
  }
}
