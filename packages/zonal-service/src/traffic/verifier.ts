// Finds the acknowledged requests that were lost, by sending their `verify` requests after the recovery. Two controls
// before the faults make that evidence: a verification must fail for a request that was never sent, and must pass for
// one that was.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import { requestName, ServiceError, type RequestSpec, type VerifySpec } from "../spec.ts";
import type { Arrival } from "./arrivals.ts";
import { outcomeText, type SendRequest } from "./exchange.ts";
import { sampleOf, type Acknowledged } from "./generator.ts";
import { bodyContains, fillJson, fillMessage, placeholdersOf, type Values } from "./placeholders.ts";
import type { Secrets } from "./secrets.ts";

export interface VerifierDeps {
  readonly clock: Clock;
  readonly send: SendRequest;
  readonly secrets: Secrets;
  /** The values that responses have set, such as a login token. */
  readonly saved: Values;
  readonly timeoutMs: number;
  readonly ending: Ending;
}

export interface Verification {
  readonly acknowledged: number;
  readonly lost: readonly LostRequest[];
  /** The number of requests that are neither known to be kept nor known to be lost. */
  readonly unverified: number;
  /** What the verification of one of those got. */
  readonly problem: string | null;
}

export interface LostRequest {
  /** The name of the acknowledged request. */
  readonly name: string;
  /** When it was acknowledged, and by which instance. */
  readonly at: number;
  readonly instance: string | null;
  /** Its verification and the result, for example "GET /orders/17 got HTTP 404". */
  readonly evidence: string;
}

interface Attempt {
  /** "absent" is the service's own statement. "error" may say only that the service is failing. */
  readonly result: "kept" | "absent" | "error" | "no response";
  readonly text: string;
}

/** How long a failed verification is retried, for a service that stores late or reads a stale replica. */
export const retryMs = 10_000;
const retryEveryMs = 500;
const concurrency = 8;
/** A round ends after this many attempts in a row without a response. */
const unansweredMax = 3 * concurrency;
/** The kept requests that are verified once more, to tell whether an error is particular to the others. */
const controlCount = 12;
/** These statuses say nothing about the data. */
const inconclusive = [401, 403, 407, 408, 429];

export class Verifier {
  readonly #deps: VerifierDeps;
  /** The requests whose verification has passed at least once. That of any other may simply be wrong. */
  readonly #proven = new Set<RequestSpec>();

  constructor(deps: VerifierDeps) {
    this.#deps = deps;
  }

  /** Throws a ServiceError if a verification passes although its request has not been sent. */
  async requireFailure(unsent: readonly Arrival[]): Promise<void> {
    for (const { request, values } of unsent) {
      if (request.verify === undefined) continue;
      // The id stands for each value that the response would have provided.
      const invented = placeholdersOf(request.verify)
        .filter((name) => name in request.save || !this.#deps.saved.has(name))
        .map((name) => [name, values.get(name) ?? String(values.get("id"))] as const);
      const { result } = await this.#attempt({ request, values: new Map(invented) });
      if (result !== "kept") continue;
      throw new ServiceError(`The verification ${requestName(request.verify)} passes before ${requestName(request)} ` +
        "was sent, so it cannot show a loss. Give it `contains` in a drill file, or choose another seed if an " +
        "earlier run has written the same ids.");
    }
  }

  /** Returns a sentence if the verification of one of these requests never passes. */
  async findUnusable(samples: readonly Acknowledged[]): Promise<string | undefined> {
    const attemptByRequest = await this.#retry(samples, this.#deps.clock.now() + 2 * retryMs);
    const [failed] = [...attemptByRequest].filter(([, { result }]) => result !== "kept");
    return failed && `The verification of ${requestName(failed[0].request)} does not work: before any fault, ` +
      `${failed[1].text} for ${durationText(retryMs)}.`;
  }

  /** `msMax` bounds the whole verification. */
  async verify(acknowledged: readonly Acknowledged[], msMax: number): Promise<Verification> {
    const giveUpAt = this.#deps.clock.now() + msMax;
    const attemptByRequest = await this.#retry(acknowledged, giveUpAt);
    const having = (result: Attempt["result"]) =>
      acknowledged.filter((each) => attemptByRequest.get(each)?.result === result);
    const [kept, errors] = [having("kept"), having("error")];
    const controls = errors.length === 0 ? [] : await Promise.all(Array.from({ length: kept.length && controlCount },
      (_, position) => this.#attempt(kept[position % kept.length] as Acknowledged)));
    const isWorking = controls.length > 0 && controls.every(({ result }) => result === "kept");
    const denied = [...having("absent"), ...(isWorking ? errors : [])];
    const isProven = ({ request }: Acknowledged): boolean => this.#proven.has(request);
    const lost = denied.filter(isProven).sort((one, other) => one.at - other.at);
    const unverified = acknowledged.length - kept.length - lost.length;
    const [open] = [...having("no response"), ...(isWorking ? [] : errors),
      ...denied.filter((each) => !isProven(each))];
    return {
      acknowledged: acknowledged.length, unverified,
      problem: unverified === 0 ? null : (open && attemptByRequest.get(open)?.text) ?? "the time for it was up",
      lost: lost.map((each) => ({
        name: requestName(each.request), at: each.at, instance: each.instance,
        evidence: attemptByRequest.get(each)?.text ?? "",
      })),
    };
  }

  /** Returns the decisive attempt of each request that was tried. */
  async #retry(requests: readonly Acknowledged[], giveUpAt: number): Promise<ReadonlyMap<Acknowledged, Attempt>> {
    const { clock, ending } = this.#deps;
    const attemptByRequest = new Map<Acknowledged, Attempt>();
    let open = requests;
    let lastRoundAt = Infinity;
    while (open.length > 0 && !ending.isOver) {
      const isLast = clock.now() >= lastRoundAt;
      await this.#round(open, attemptByRequest, giveUpAt);
      open = open.filter((each) => attemptByRequest.get(each)?.result !== "kept");
      if (isLast || open.length === 0 || clock.now() >= giveUpAt) break;
      lastRoundAt = Math.min(lastRoundAt, clock.now() + retryMs);
      await sleep(clock, retryEveryMs, ending);
    }
    return attemptByRequest;
  }

  async #round(requests: readonly Acknowledged[], attemptByRequest: Map<Acknowledged, Attempt>, giveUpAt: number) {
    const { clock, ending } = this.#deps;
    let [next, unanswered] = [0, 0];
    await Promise.all(Array.from({ length: concurrency }, async () => {
      while (next < requests.length && unanswered < unansweredMax && clock.now() < giveUpAt && !ending.isOver) {
        const request = requests[next++] as Acknowledged;
        const attempt = await this.#attempt(request);
        unanswered = attempt.result === "no response" ? unanswered + 1 : 0;
        // An error of one instance does not undo what another has said.
        const isWeaker = attemptByRequest.get(request)?.result === "absent" && attempt.result !== "kept";
        if (!isWeaker) attemptByRequest.set(request, attempt);
      }
    }));
  }

  async #attempt({ request, values: own }: Arrival): Promise<Attempt> {
    const { send, saved, secrets, timeoutMs } = this.#deps;
    const verify = request.verify as VerifySpec;
    const values = new Map([...saved, ...own]);
    const message = fillMessage(verify, values);
    secrets.addHeaders(message.headers);
    const outcome = await send(message, timeoutMs);
    const { status, failure, body } = outcome;
    const isExpected = verify.statuses?.includes(status) ?? (status >= 200 && status < 300);
    const isKept = failure === null && isExpected &&
      (verify.contains === undefined || bodyContains(body, fillJson(verify.contains, values)));
    if (isKept) this.#proven.add(request);
    if (isKept) return { result: "kept", text: "" };
    const got = failure === null && isExpected ? `a response without the expected content (${sampleOf(body, secrets)})`
      : outcomeText(outcome);
    const isInconclusive = failure !== null || inconclusive.includes(status);
    const result = isInconclusive ? "no response" : status < 500 ? "absent" : "error";
    return { result, text: `${secrets.removeFrom(requestName(message))} got ${got}` };
  }
}
