// Keeps this agent's copy of the claim on the cluster (packages/operator, claim.ts). Only the holder injects faults
// with a lease, so those are renewed with the claim, and end with it. A holder that releases its claim has undone its
// drains; those of a claim that expires are undone here.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { claimLeaseMs } from "@azimuth/operator/agents/claim.ts";
import { failure, type HttpReply } from "@azimuth/operator/http.ts";
import { fieldOf, listAt, stringAt } from "@azimuth/operator/json-fields.ts";
import type { FaultManager } from "./fault-manager.ts";

const holderLengthMax = 200;
const formerIdsMax = 1000;

/** Undoes the drain of a node, if that belongs to this agent. */
type UndoDrain = (name: string, isCancelled: () => boolean) => void;

interface HeldClaim {
  readonly id: string;
  readonly holder: string;
  readonly drained: readonly string[];
  readonly expiry: Timer;
}

export class ClaimKeeper {
  readonly #clock: Clock;
  readonly #faults: FaultManager;
  readonly #undoDrain: UndoDrain;
  #claim: HeldClaim | undefined;
  /** The ids of the latest claims, oldest first. One that has expired may continue only if no other has followed it. */
  readonly #ids: string[] = [];

  constructor(clock: Clock, faults: FaultManager, undoDrain: UndoDrain) {
    this.#clock = clock;
    this.#faults = faults;
    this.#undoDrain = undoDrain;
  }

  /** Serves POST /claim, whose body should be a ClaimRequest. */
  serve(body: unknown): HttpReply {
    const [id, holder] = [stringAt(body, "id"), fieldOf(body, "holder")];
    if (!id || (holder !== null && typeof holder !== "string")) {
      return failure(400, 'A claim needs an "id", and a "holder" that is a string or null.');
    }
    const known = this.#claim;
    if (holder === null) {
      if (known?.id === id) this.#end();
    } else if (known !== undefined && known.id !== id) {
      return failure(409, `The cluster is in use by ${known.holder}: wait for it, or end it first.`);
    } else if (this.#ids.includes(id) && this.#ids.at(-1) !== id) {
      return failure(409, "Someone else has used the cluster since.");
    } else {
      if (this.#ids.at(-1) !== id) this.#ids.push(id);
      if (this.#ids.length > formerIdsMax) this.#ids.shift();
      known?.expiry.cancel();
      const drained = [...new Set(listAt(body, "drained").filter((name) => typeof name === "string"))];
      const expiry = this.#clock.after(claimLeaseMs, () => this.#expire(drained));
      this.#claim = { id, holder: holder.slice(0, holderLengthMax), drained, expiry };
      this.#faults.renewLeases();
    }
    return { status: 200, body: {} };
  }

  /** Drops the claim without ending its faults, which would start processes during a shutdown. */
  forget(): void {
    this.#claim?.expiry.cancel();
    this.#claim = undefined;
  }

  #expire(drained: readonly string[]): void {
    this.#end();
    for (const name of drained) this.#undoDrain(name, () => this.#claim?.drained.includes(name) === true);
  }

  #end(): void {
    this.forget();
    this.#faults.expireLeases();
  }
}
