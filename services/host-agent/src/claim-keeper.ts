// Keeps this agent's copy of the claim on the cluster (packages/operator, claim.ts). Only the holder injects faults
// with a lease, so those are renewed with the claim, and end with it.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { claimLeaseMs } from "@azimuth/operator/agents/claim.ts";
import { failure, type HttpReply } from "@azimuth/operator/http.ts";
import { fieldOf, stringAt } from "@azimuth/operator/json-fields.ts";
import type { FaultManager } from "./fault-manager.ts";

const holderLengthMax = 200;
const formerIdsMax = 1000;

export class ClaimKeeper {
  readonly #clock: Clock;
  readonly #faults: FaultManager;
  #claim: { readonly id: string; readonly holder: string; readonly expiry: Timer } | undefined;
  /** The ids of the latest claims, oldest first. One that has expired may continue only if no other has followed it. */
  readonly #ids: string[] = [];

  constructor(clock: Clock, faults: FaultManager) {
    this.#clock = clock;
    this.#faults = faults;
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
      const expiry = this.#clock.after(claimLeaseMs, () => this.#end());
      this.#claim = { id, holder: holder.slice(0, holderLengthMax), expiry };
      this.#faults.renewLeases();
    }
    return { status: 200, body: {} };
  }

  /** Drops the claim without ending its faults, which would start processes during a shutdown. */
  forget(): void {
    this.#claim?.expiry.cancel();
    this.#claim = undefined;
  }

  #end(): void {
    this.forget();
    this.#faults.expireLeases();
  }
}
