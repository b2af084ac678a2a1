// The messages between the container agent (deploy/compose/agent.ts) and the process that holds its claim: a drill, or
// else the load balancer that keeps the service running between drills. All are JSON over HTTP.
//
//   POST /claim     a Claim, which the holder repeats → 200 with a ContainersReply, or 409 with a Holder,
//                                                       or 403 while an instance reaches an outside host directly
//   POST /act       { id, name, action, signal? }     → the same
//   POST /release   { id }
//   POST /holder                                      → the Holder, or {}
//
// Each gateway container (deploy/compose/gateway.ts) connects to the holder's `gatewayPort`. It sends GatewayReports,
// and gets GatewayLinks whenever they change.
import type { LinkState } from "../evidence.ts";
import { isInstanceName } from "../instances/placement.ts";
import type { LinkCondition } from "../network/link.ts";
import { programOf } from "../programs.ts";
import type { ServiceSpec } from "../spec.ts";

export interface Claim {
  readonly id: string;
  /** A drill takes the claim from the load balancer. Otherwise the first caller keeps it. */
  readonly kind: "drill" | "load balancer";
  /** The caller's ports: that of its load balancer, and by instance that of the relay for DynamoDB calls. */
  readonly balancerPort: number;
  readonly relayPorts: Readonly<Record<string, number>>;
  readonly gatewayPort?: number | undefined;
  /** Set in each request after the first. */
  readonly isRepeated?: boolean;
  /** The runs that the holder no longer waits for. The agent keeps that for later holders. */
  readonly startedRuns?: readonly string[];
  /** The containers whose connections to outside hosts the agent's proxy refuses. */
  readonly confined?: readonly string[];
}

export interface Holder extends Claim {
  readonly host: string;
}

/**
 * "kill" freezes the container's processes, and "start" then kills them, so that Docker starts the container anew.
 * "stop" sends SIGTERM, and the next run stays frozen until "start". "start" also ends "pause".
 */
export const containerActions = ["start", "pause", "kill", "stop"] as const;
export type ContainerAction = (typeof containerActions)[number];

export interface ContainerState {
  readonly name: string;
  readonly zone: string;
  /** Identifies the current start of the container; null while it is down. */
  readonly run: string | null;
  /** Whether a holder has named the current run in `startedRuns`. */
  readonly hasStarted: boolean;
  /** Its last known IP address. */
  readonly address: string | null;
}

export interface ContainersReply {
  readonly containers: readonly ContainerState[];
  /** The error, if the agent could not find or signal a process during this claim. */
  readonly failure?: string | undefined;
  /** The outside hosts that the agent has refused since its last reply. */
  readonly refusedHosts?: readonly string[];
  /** The containers that have a connection within the project, and so have begun their work. */
  readonly working?: readonly string[];
}

export type GatewayReport =
  | { readonly kind: "hello"; readonly service: string; readonly dropsPackets: boolean }
  | {
      readonly kind: "state";
      readonly caller: string;
      readonly state: LinkState;
      readonly isActive: boolean;
      /** The caller's library or protocol. The state "connected" is reported again when it becomes known. */
      readonly client?: string;
    };

/** The link of each caller. For an HTTP service, `port` is that of the caller's load balancer in the holder. */
export type GatewayLinks = Readonly<
  Record<
    string,
    {
      readonly condition?: LinkCondition | undefined;
      readonly failovers: number;
      readonly port?: number | undefined;
    }
  >
>;

/** The name in GatewayLinks of a caller that is in no zone. */
export const outsider = "outside";

/** The port of the agent's proxy, which the instances have in HTTPS_PROXY. */
export const agentProxyPort = 7501;
/** The folder in which the agent has the user's AWS files, and the one that it shares with the instances. */
export const agentAwsFolders = { home: "/own", generated: "/azimuth-aws" };

/** A claim ends if it is not repeated within this time, as when a drill is killed. */
export const claimMsMax = 5_000;

/** Returns the name under which the agent knows an instance. */
export function containerOf(service: ServiceSpec, instance: string): string {
  const { isDirect, compose = "" } = programOf(service, instance);
  return isDirect ? compose : instance;
}

/**
 * Returns the name under which the agent knows a dependency without a gateway. The name of a Compose service cannot
 * contain "@", so the result is neither that of an instance nor that of another service.
 */
export function dependencyName(service: string): string {
  return isInstanceName(service) ? `${service}@dependency` : service;
}
