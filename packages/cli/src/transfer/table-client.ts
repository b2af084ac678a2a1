// Sends the requests of an export or an import to the endpoint. Like an SDK it sends again what was throttled or
// failed, after pauses that double; unlike one it has patience for minutes, because a long import must outlive the
// restart of a zone.
import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { callHeader, signedHeaders } from "@azimuth/auth/sign-request.ts";
import type { Service } from "@azimuth/drills/load/service-client.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { CommandError } from "../run-command.ts";

const userAgent = "azimuth-transfer";
const patienceMs = 120_000;
const attemptMs = 30_000;
const pauseMsMin = 50;
const pauseMsMax = 5_000;
const passing = /Throttling|ThroughputExceeded|RequestLimitExceeded|InternalServerError|ServiceUnavailable/;

/** The service refuses the request, and would again. */
export class Refusal extends Error {
  readonly type: string;

  constructor(type: string, message: string) {
    super(message);
    this.type = type;
  }
}

export class TableClient {
  readonly #service: Service;
  readonly #isStopped: () => boolean;

  /** Once `isStopped`, what is not answered is not asked for again. */
  constructor(service: Service, isStopped = (): boolean => false) {
    this.#service = service;
    this.#isStopped = isStopped;
  }

  /** Throws a Refusal, or a CommandError when there is no answer for too long. */
  async call<Reply>(operation: string, input: object): Promise<Reply> {
    const body = JSON.stringify(input);
    const began = performance.now();
    for (let attempt = 0; ; attempt++) {
      const failure = await this.#attempt<Reply>(operation, body);
      if (typeof failure !== "string") return failure.reply;
      const waitedMs = performance.now() - began;
      if (waitedMs > patienceMs || this.#isStopped()) {
        const what = `${this.#service.endpoint} has not carried out ${operation}`;
        throw new CommandError(`${what} for ${Math.round(waitedMs / 1000)} s: ${failure}.`);
      }
      await pause(attempt);
    }
  }

  async #attempt<Reply>(operation: string, body: string): Promise<{ readonly reply: Reply } | string> {
    const { endpoint, region, credentials } = this.#service;
    const request = { host: new URL(endpoint).host, region, operation, body, now: Date.now() };
    const headers = { ...signedHeaders(request, credentials), "user-agent": userAgent, [callHeader]: randomUUID() };
    let status: number;
    let reply: unknown;
    try {
      const response = await fetch(endpoint, { method: "POST", headers, body, signal: AbortSignal.timeout(attemptMs) });
      status = response.status;
      reply = await response.json();
    } catch (error) {
      const { cause, message } = error as Error & { readonly cause?: { readonly code?: string } };
      if (cause?.code === "ECONNREFUSED") return "nothing listens there, does the cluster run?";
      return cause?.code ?? message;
    }
    if (status === 200) return { reply: reply as Reply };
    const type = stringAt(reply, "__type")?.split("#").at(-1) ?? `HTTP ${status}`;
    const message = stringAt(reply, "message") ?? stringAt(reply, "Message") ?? "";
    if (status >= 500 || passing.test(type)) return `${type}: ${message}`;
    throw new Refusal(type, message);
  }
}

/** Before the attempt after number `attempt`, from 0; a random part of a time that doubles. */
export async function pause(attempt: number): Promise<void> {
  await wait(Math.min(pauseMsMax, pauseMsMin * 2 ** attempt) * (0.5 + Math.random() / 2));
}
