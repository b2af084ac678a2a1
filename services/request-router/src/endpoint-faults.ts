// Injects the `endpoint` fault (packages/faults): failures between an application and DynamoDB. They are applied to a
// request that has been read, and not to the listening socket, so that the request log shows who was refused and how
// long a client waited, and so that Azimuth's own tools can be exempt.
//
// Only `reset` executes the request. A request that `silent` holds ends when its client closes the connection, or else
// when the fault ends; the router then closes it.
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";
import type { ActiveFaults, DeliveredFault } from "@azimuth/faults/active-faults.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { connectionErrors, ownAgents } from "@azimuth/operator/request-record.ts";
import { FaultSelection } from "./fault-selection.ts";
import type { RequestState } from "./record/request-state.ts";

export interface HoldLimits {
  readonly requestsMax: number;
  readonly bytesMax: number;
}

/** Half of the server's connections stay free for other clients. A request beyond a limit is closed at once. */
const defaultHoldLimits: HoldLimits = { requestsMax: 5_000, bytesMax: 64 << 20 };

/** If several faults select a request, the effect that is first in this list applies. */
const precedence = ["silent", "no-new-connections", "unavailable", "reset"] as const;

export class EndpointFaults {
  readonly #faults: ActiveFaults;
  readonly #selection: FaultSelection<"endpoint">;
  readonly #limits: HoldLimits;
  /** The fault's id by the function that ends each held request. */
  readonly #held = new Map<(error: string) => void, string>();
  #heldBytes = 0;

  constructor(faults: ActiveFaults, random: Random, limits: HoldLimits = defaultHoldLimits) {
    this.#faults = faults;
    this.#selection = new FaultSelection(faults, "endpoint", random);
    this.#limits = limits;
    faults.onChange(() => {
      for (const [release, id] of this.#held) if (!this.#isActive(id)) release(connectionErrors.stillWaiting);
    });
  }

  /** Notes the effect in the request's state. Returns the error that ends the request, unless it is to be executed. */
  inject(request: RouterRequest, state: RequestState): DynamoDbException | undefined {
    if (ownAgents.includes(request.headers["user-agent"] ?? "")) return undefined;
    // The simulator has no connections, so each of its requests counts as a new one.
    const isNew = request.connection?.isFirstRequest ?? true;
    const selected = this.#selection.select(request, state, ({ effect }) => effect !== "no-new-connections" || isNew);
    const rank = ({ fault }: DeliveredFault<"endpoint">): number => precedence.indexOf(fault.effect);
    const [first] = selected.toSorted((one, other) => rank(one) - rank(other));
    if (first === undefined) return undefined;
    state.faultEffect = first.fault.effect;
    switch (first.fault.effect) {
      case "silent":
        state.heldBy = first.id;
        return new DynamoDbException(connectionErrors.stillWaiting, "", 0);
      case "no-new-connections":
        return new DynamoDbException(connectionErrors.refused, "", 0);
      case "unavailable":
        return new DynamoDbException("ServiceUnavailable", "Service unavailable", 503);
      case "reset":
        return undefined;
    }
  }

  /** Resolves when the request is no longer held by the fault `id`. Its state then has the reason as its error. */
  hold(request: RouterRequest, state: RequestState, id: string): Promise<void> {
    const { length: bytes } = request.body;
    const isFull = this.#held.size >= this.#limits.requestsMax || this.#heldBytes + bytes > this.#limits.bytesMax;
    if (isFull || !this.#isActive(id)) return Promise.resolve();
    state.isDelayed = true;
    return new Promise((resolve) => {
      const release = (error: string): void => {
        if (!this.#held.delete(release)) return;
        this.#heldBytes -= bytes;
        state.error = error;
        resolve();
      };
      this.#held.set(release, id);
      this.#heldBytes += bytes;
      request.connection?.hold((isByClient) =>
        release(isByClient ? connectionErrors.gaveUp : connectionErrors.stillWaiting));
    });
  }

  #isActive(id: string): boolean {
    return this.#faults.atFullStrength("endpoint").some((fault) => fault.id === id);
  }
}
