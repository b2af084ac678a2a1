// The claim with which a drill, an incident or the tour reserves a cluster. The host agents keep it, because a console
// and a terminal both reach them, and they outlive either. It is a lease: when its holder stops renewing it, the agents
// end it together with the holder's faults and drains. An agent that does not respond cannot refuse a claim.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { AgentRequest } from "../agent-commands.ts";
import { failure, type FetchJson, type HttpReply } from "../http.ts";
import { fieldOf, stringAt } from "../json-fields.ts";

export const claimLeaseMs = 15_000;
const renewEveryMs = 2_000;
const agentTimeoutMs = 5_000;

/** The body of POST /claim. Repeating it renews the claim. */
export interface ClaimRequest {
  readonly id: string;
  /** The holder's name within a sentence, such as "the console's tour"; null releases the claim. */
  readonly holder: string | null;
  /** Whether it may use an open connection. After a suspension, the agent has closed that. */
  readonly isRenewal?: boolean;
  /** The nodes that the holder has drained, and that their agents put back into service if the claim expires. */
  readonly drained?: readonly string[];
}

/** Responds with 200, with 409 if the claim has another holder, or with 404 if the cluster is too old for claims. */
export type SendClaim = (request: ClaimRequest) => Promise<HttpReply>;

export interface ClaimDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly sendClaim: SendClaim;
}

export class Claim {
  readonly #deps: ClaimDeps;
  #request: ClaimRequest;
  #timer: Timer | undefined;
  #renewal: Promise<void> | undefined;
  #renewedAt = -Infinity;
  /** The explanation, if the claim has expired, as in a suspended process, and someone else has taken it. */
  loss: string | undefined;
  /** The member that makes a fault end with the claim. It is undefined if the cluster would not renew it. */
  lease: Pick<AgentRequest, "leaseMs"> | undefined;

  /** Returns the claim, which renews itself until `release`, or the sentence with which it was refused. */
  static async take(deps: ClaimDeps, holder: string): Promise<Claim | string> {
    const id = Buffer.from(deps.random.bytes(12)).toString("hex");
    const claim = new Claim(deps, { id, holder });
    const { status, body } = await deps.sendClaim({ id, holder });
    if (status === 409) return claim.release().then(() => stringAt(body, "error") ?? "The cluster is in use.");
    if (status !== 404) claim.lease = { leaseMs: claimLeaseMs };
    claim.#renewedAt = deps.clock.now();
    claim.#timer = deps.clock.every(renewEveryMs, () => void claim.#renew());
    return claim;
  }

  private constructor(deps: ClaimDeps, request: ClaimRequest) {
    this.#deps = deps;
    this.#request = request;
  }

  get id(): string {
    return this.#request.id;
  }

  /** Tells the agents which drains end if the claim expires. It does not wait, because an agent may be down. */
  setDrained(names: readonly string[]): void {
    this.#request = { ...this.#request, drained: names };
    // A renewal in progress has the previous list.
    void Promise.resolve(this.#renewal).then(() => this.#timer && this.#renew());
  }

  /** Returns whether the holder may still act. It asks the cluster only if the claim may have expired. */
  async isHeld(): Promise<boolean> {
    // A renewal that was sent before a suspension proves nothing.
    if (this.#mayHaveExpired()) await this.#renewal;
    if (this.#mayHaveExpired()) await this.#renew();
    return this.loss === undefined;
  }

  #mayHaveExpired(): boolean {
    return this.#timer !== undefined && this.#deps.clock.now() - this.#renewedAt >= claimLeaseMs;
  }

  async release(): Promise<void> {
    this.#stopRenewing();
    // A renewal that arrived later would take the claim again.
    await this.#renewal;
    await this.#deps.sendClaim({ ...this.#request, holder: null });
  }

  #renew(): Promise<void> {
    const sentAt = this.#deps.clock.now();
    const isRenewal = !this.#mayHaveExpired();
    return (this.#renewal ??= this.#deps.sendClaim({ ...this.#request, isRenewal }).then(({ status, body }) => {
      this.#renewal = undefined;
      this.#renewedAt = sentAt;
      if (status !== 409) return;
      this.#stopRenewing();
      this.loss = `The claim on the cluster has expired. ${stringAt(body, "error")}`;
    }));
  }

  #stopRenewing(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}

/** Asks the first agent before the others, so that exactly one of two simultaneous claims succeeds. */
export async function sendClaimToAgents(
  fetchJson: FetchJson,
  agents: readonly string[],
  body: unknown,
): Promise<HttpReply> {
  // A TLS handshake for each renewal would cost more than a load does. Other requests are not repeated, so they must
  // not fail on a connection that the agent has closed.
  const keepAlive = fieldOf(body, "isRenewal") === true;
  const options = { method: "POST", body, timeoutMs: agentTimeoutMs, keepAlive } as const;
  const replies: HttpReply[] = [];
  for (const group of [agents.slice(0, 1), agents.slice(1)]) {
    const results = await Promise.all(group.map((agent) => fetchJson(`http://${agent}/claim`, options)));
    replies.push(...results.filter((result) => result.kind === "reply"));
    const refusal = replies.find(({ status }) => status === 400 || status === 409);
    if (refusal !== undefined) return refusal;
  }
  return replies.find(({ status }) => status === 404) ?? replies[0] ?? failure(502, "No host agent responds.");
}
