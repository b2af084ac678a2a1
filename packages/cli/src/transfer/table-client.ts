// Sends the requests of an export or an import to the endpoint. Like an SDK it sends again what was throttled or
// failed, after pauses that double; unlike one it has patience for minutes, because a long import must outlive the
// restart of a zone.
import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import { callHeader, signedHeaders } from "@azimuth/auth/sign-request.ts";
import type { Service } from "@azimuth/drills/load/service-client.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { CommandError } from "../run-command.ts";

const patienceMs = 120_000;
const attemptMs = 30_000;
const pauseMsMin = 50;
const pauseMsMax = 5_000;
const passing = /Throttling|ThroughputExceeded|RequestLimitExceeded|InternalServerError|ServiceUnavailable/;
const nothingListens = "nothing listens there, does the cluster run?";

export interface Routers extends Service {
  /** Of the same cluster, for when nothing listens at `endpoint`. */
  readonly otherEndpoints?: readonly string[];
}

type Call = Readonly<Record<"operation" | "body", string>>;
/** The reply, or why it is worth another attempt. */
type Attempted<Reply> = { readonly reply: Reply } | string;

/** The service refuses the request, and would again. */
export class Refusal extends Error {
  readonly type: string;

  constructor(type: string, message: string) {
    super(message);
    this.type = type;
  }
}

export class TableClient {
  readonly #service: Routers;
  readonly #isStopped: () => boolean;

  /** Once `isStopped`, what is not answered is not asked for again. */
  constructor(service: Routers, isStopped = (): boolean => false) {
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
        const time = attempt === 0 ? "" : ` for ${Math.round(waitedMs / 1000)} s`;
        throw new CommandError(`${what}${time}: ${failure}${/[.?]$/.test(failure) ? "" : "."}`);
      }
      await pause(attempt);
    }
  }

  /** Only a request that no router has taken goes to the next one. */
  async #attempt<Reply>(operation: string, body: string): Promise<Attempted<Reply>> {
    const { endpoint: first, otherEndpoints = [] } = this.#service;
    for (const endpoint of [first, ...otherEndpoints]) {
      const attempted = await this.#send<Reply>(endpoint, { operation, body });
      if (attempted !== nothingListens) return attempted;
    }
    return nothingListens;
  }

  async #send<Reply>(endpoint: string, { operation, body }: Call): Promise<Attempted<Reply>> {
    const { region, credentials } = this.#service;
    const call = { operation, body, headers: { [callHeader]: randomUUID() } };
    const signed = signedHeaders({ ...call, host: new URL(endpoint).host, region, now: Date.now() }, credentials);
    const headers = { ...signed, "user-agent": "azimuth-transfer" };
    let status: number;
    let reply: unknown;
    try {
      const response = await fetch(endpoint, { method: "POST", headers, body, signal: AbortSignal.timeout(attemptMs) });
      status = response.status;
      reply = await response.json();
    } catch (error) {
      const { cause, message } = error as Error & { readonly cause?: { readonly code?: string } };
      if (cause?.code === "ECONNREFUSED") return nothingListens;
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
