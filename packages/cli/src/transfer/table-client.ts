// Sends the requests of an export or an import to the endpoint. Like an SDK, it retries throttled and failed requests
// with exponential back-off. Unlike an SDK it retries for minutes, because a long import must survive a zone's restart.
import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { isRetryable, sendSigned, type Service } from "@azimuth/operator/signed-client.ts";
import { CommandError } from "../command-error.ts";

const retryTimeoutMs = 120_000;
/** The time after which a request that keeps failing is reported, so that its retries do not look like a hang. */
const noticeAfterMs = 3_000;
const attemptMs = 30_000;
const pauseMsMin = 50;
const pauseMsMax = 5_000;
const nothingListens = "nothing listens there, does the cluster run?";

export interface Routers extends Service {
  /** The cluster's other routers, which are tried when nothing listens at `endpoint`. */
  readonly otherEndpoints?: readonly string[];
  /** The timeout of one attempt, for operations that take longer than usual. */
  readonly attemptMs?: number;
}

export type Headers = Readonly<Record<string, string>>;

/** The reply, or the message of a retryable failure. */
type Attempted<Reply> = { readonly reply: Reply } | string;

/** A non-retryable error from the service. */
export class RequestError extends Error {
  readonly type: string;

  constructor(type: string, message: string) {
    super(message);
    this.type = type;
  }
}

export class TableClient {
  readonly #service: Routers;
  readonly #isStopped: () => boolean;
  #hasNotified = false;

  /** Once `isStopped` returns true, failed requests are no longer retried. */
  constructor(service: Routers, isStopped = (): boolean => false) {
    this.#service = service;
    this.#isStopped = isStopped;
  }

  /** Throws a RequestError, or a CommandError when there is no response for too long. */
  async call<Reply>(
    operation: string,
    input: object,
    isStopped = this.#isStopped,
    headers: Headers = {},
  ): Promise<Reply> {
    const began = performance.now();
    for (let attempt = 0; ; attempt++) {
      const failure = await this.#attempt<Reply>(operation, input, headers);
      if (typeof failure !== "string") return failure.reply;
      const waitedMs = performance.now() - began;
      if (waitedMs > retryTimeoutMs || isStopped()) {
        const what = `${this.#service.endpoint} did not execute ${operation}`;
        const time = attempt === 0 ? "" : ` for ${Math.round(waitedMs / 1000)} s`;
        throw new CommandError(`${what}${time}: ${withFullStop(failure)}`);
      }
      if (waitedMs > noticeAfterMs && !this.#hasNotified) {
        this.#hasNotified = true;
        printNotice(`${operation} has failed, and is retried for ${retryTimeoutMs / 1000} s: ${withFullStop(failure)}`);
      }
      await pause(attempt);
    }
  }

  /** Sends the request once. It goes to the next router only if the connection is refused. */
  async #attempt<Reply>(operation: string, input: object, headers: Headers): Promise<Attempted<Reply>> {
    const { endpoint: first, otherEndpoints = [] } = this.#service;
    for (const endpoint of [first, ...otherEndpoints]) {
      const result = await sendSigned(
        fetchWithKeepAlive,
        { ...this.#service, endpoint },
        {
          operation,
          input,
          headers,
          invocationId: randomUUID(),
          userAgent: "azimuth-transfer",
          now: Date.now(),
          timeoutMs: this.#service.attemptMs ?? attemptMs,
        },
      );
      if (result.kind === "ok") return { reply: result.body as Reply };
      if (result.kind === "error" && !isRetryable(result)) throw new RequestError(result.type, result.message);
      if (result.kind === "error") return `${result.type}: ${result.message}`;
      if (result.reason !== "ECONNREFUSED") return result.reason;
    }
    return nothingListens;
  }
}

function printNotice(sentence: string): void {
  // A terminal may show a progress line, which this one replaces.
  process.stderr.write(`${process.stderr.isTTY ? "\r\u001B[K" : ""}${sentence}\n`);
}

function withFullStop(text: string): string {
  return /[.?]$/.test(text) ? text : `${text}.`;
}

/** Unlike operator/http-client.ts, `fetch` reuses its connections, which a long transfer needs. */
const fetchWithKeepAlive: FetchJson = async (url, { body, headers = {}, timeoutMs }) => {
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const response = await fetch(url, { method: "POST", headers, body: JSON.stringify(body), signal });
    return { kind: "reply", status: response.status, body: await response.json() };
  } catch (error) {
    const { cause, message } = error as Error & { readonly cause?: { readonly code?: string } };
    const reason = cause?.code === "UND_ERR_SOCKET" ? "the connection was closed" : cause?.code;
    return { kind: "unreachable", reason: reason ?? message };
  }
};

/** Waits after attempt number `attempt`, counted from 0, with exponential back-off and jitter. */
export async function pause(attempt: number): Promise<void> {
  await wait(Math.min(pauseMsMax, pauseMsMin * 2 ** attempt) * (0.5 + Math.random() / 2));
}
