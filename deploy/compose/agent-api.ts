// The HTTP API of the container agent (tools/zonal-service/src/containers/protocol.ts). One caller at a time holds
// the claim on the containers. When its claim ends in any way, so do its faults.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import { stopSignals } from "@azimuth/harness/programs/program.ts";
import { failure, type HttpReply } from "@azimuth/operator/http.ts";
import { listAt, numberAt, stringAt } from "@azimuth/operator/json-fields.ts";
import { claimMsMax, containerActions, type Holder } from "@azimuth/zonal-service/containers/protocol.ts";
import type { Containers } from "./containers.ts";
import type { DirectConnections } from "./direct-connections.ts";

export interface AgentApiDeps {
  readonly clock: Clock;
  readonly containers: Containers;
  readonly connections: Pick<DirectConnections, "refusal" | "working">;
  /** Closes the DynamoDB connections of an instance. */
  disconnect(name: string): void;
}

export class AgentApi {
  readonly #deps: AgentApiDeps;
  #expiry: Timer | undefined;
  holder: Holder | undefined;
  /** The containers that may not reach outside hosts. */
  confined: readonly unknown[] = [];
  /** The outside hosts that were refused since the last reply to the holder. */
  readonly refusedHosts = new Set<string>();

  constructor(deps: AgentApiDeps) {
    this.#deps = deps;
  }

  /** `host` is the caller's address. */
  serve(path: string, body: unknown, host: string): HttpReply {
    if (path === "/health" || path === "/holder") return { status: 200, body: this.holder ?? {} };
    if (path === "/claim") return this.#claim(body, host);
    if (path !== "/act" && path !== "/release") return failure(404, `There is no ${path} here.`);
    if (this.holder?.id !== stringAt(body, "id")) return this.#refusal;
    if (path === "/release") this.#hand(undefined);
    return path === "/act" ? this.#act(body) : this.#state;
  }

  get #state(): HttpReply {
    const [{ containers, connections }, refusedHosts] = [this.#deps, [...this.refusedHosts]];
    this.refusedHosts.clear();
    const { working } = connections;
    return { status: 200, body: { containers: containers.list(), failure: containers.failure, refusedHosts, working } };
  }

  get #refusal(): HttpReply {
    return { status: 409, body: this.holder ?? {} };
  }

  #claim(body: unknown, host: string): HttpReply {
    const [id, balancerPort] = [stringAt(body, "id"), numberAt(body, "balancerPort")];
    const { relayPorts, isRepeated } = (body ?? {}) as { readonly relayPorts?: unknown; readonly isRepeated?: unknown };
    if (id === null || !isPort(balancerPort) || !isPorts(relayPorts)) {
      return failure(400, 'A claim needs "id", "balancerPort" and "relayPorts".');
    }
    const { refusal } = this.#deps.connections;
    if (refusal !== undefined) {
      // A worker may still have a backlog of repeated requests.
      const { confined } = this;
      this.#hand(undefined);
      this.confined = confined;
      return failure(403, refusal);
    }
    const kind = stringAt(body, "kind") === "drill" ? "drill" : "load balancer";
    if (this.holder?.id !== id) {
      const isFree = this.holder === undefined || (kind === "drill" && this.holder.kind !== "drill");
      // A claim that has expired has lost its faults, so it cannot continue.
      if (!isFree || isRepeated === true) return this.#refusal;
      const gatewayPort = numberAt(body, "gatewayPort");
      this.#hand({ id, kind, host, balancerPort, relayPorts, ...(isPort(gatewayPort) && { gatewayPort }) });
    }
    this.#deps.containers.noteStarted(listAt(body, "startedRuns"));
    this.confined = listAt(body, "confined");
    this.#expiry?.cancel();
    this.#expiry = this.#deps.clock.after(claimMsMax, () => this.#hand(undefined));
    return this.#state;
  }

  #act(body: unknown): HttpReply {
    const [name, action] = [stringAt(body, "name"), containerActions.find((each) => each === stringAt(body, "action"))];
    if (name === null || action === undefined) return failure(400, 'An action needs "name" and "action".');
    this.confined = listAt(body, "confined");
    this.#deps.containers.act(
      name,
      action,
      stopSignals.find((each) => each === stringAt(body, "signal")),
    );
    // What a killed instance has just sent must not arrive when its link returns.
    if (action === "kill") this.#deps.disconnect(name);
    return this.#state;
  }

  #hand(holder: Holder | undefined): void {
    this.#expiry?.cancel();
    this.#deps.containers.failure = undefined;
    this.confined = [];
    this.refusedHosts.clear();
    this.#deps.containers.releaseAll();
    // Connections that were opened without a holder pass no relay, and would escape the faults.
    if (this.holder === undefined)
      for (const name of Object.keys(holder?.relayPorts ?? {})) {
        this.#deps.disconnect(name);
      }
    this.holder = holder;
  }
}

function isPort(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) > 0 && Number(value) <= 65_535;
}

function isPorts(value: unknown): value is Holder["relayPorts"] {
  return typeof value === "object" && value !== null && Object.values(value).every(isPort);
}
