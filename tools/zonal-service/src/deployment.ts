// The interface by which a drill runs a user's service: instances in the zones behind a load balancer, or a service
// that is already running. real-deployment.ts implements it; tests supply their own.
import type { CommandLine, Environment, RunningProgram } from "@azimuth/harness/programs/program.ts";
import type { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import type { Ending } from "@azimuth/harness/sleep.ts";
import type { ServiceEvidence } from "./evidence.ts";
import type { InstanceFault } from "./instances/conditions.ts";
import type { InjectedFault, InstanceStatus } from "./instances/fleet.ts";
import type { InstanceResult } from "./instances/instance.ts";
import type { Placement } from "./instances/placement.ts";
import type { CpuTimes } from "./machine-load.ts";
import type { Interception } from "./network/interception.ts";
import type { ServiceSpec } from "./spec.ts";
import type { Exchange, SendRequest } from "./traffic/exchange.ts";

/** Throws a ServiceError. Nothing of the service runs before `Deployment.start`. */
export type OpenDeployment = (request: DeploymentRequest) => Promise<Deployment>;

export interface DeploymentRequest {
  readonly service: ServiceSpec;
  /** The instances. There are none for a service with `url`. */
  readonly placements: readonly Placement[];
  readonly evidence: ServiceEvidence;
  /** Reports progress. */
  report(message: string): void;
  /**
   * Is told when a request arrives that `send` did not send. Returns a function that receives it when it has
   * ended.
   */
  onRequest(headers: Readonly<Record<string, string>>): (exchange: Exchange) => void;
  /** Whether those exchanges have their whole bodies. Nothing is repeated then, so outside hosts stay reachable. */
  readonly isRecording?: boolean;
  /** While it returns an interception, that gets the instances' DynamoDB calls, and the evidence does not. */
  readonly currentInterception?: (() => Interception | undefined) | undefined;
  /** Whether instances that are already running start anew. */
  readonly isRestart?: boolean;
  /**
   * Is told if the claim on the instances' containers has ended, or an instance has reached an outside host. With a
   * `refusal`, no more traffic may be sent.
   */
  onLost?(refusal: string | undefined): void;
}

export interface Deployment {
  /** The load balancer's URL. */
  readonly url: string;
  /** The user's environment variables. */
  readonly environment: Environment;
  /** Resolves when the service is ready. Throws a ServiceError if it does not become so. */
  start(ending: Ending): Promise<void>;
  readonly send: SendRequest;
  /** Applies a fault to the instances that its target names, if any. */
  inject(fault: InstanceFault): InjectedFault;
  /** Starts a command of the user's with the load balancer's URL in AZIMUTH_SERVICE_URL. */
  startProgram(command: CommandLine): RunningProgram;
  readCpu(): CpuTimes;
  /** Returns the instances as they are now. */
  instances(): readonly InstanceResult[];
  /** Unlike `instances`, it reads no output, and so may be polled. */
  statuses(): readonly InstanceStatus[];
  /** Returns a sentence for each way in which an Application Load Balancer would treat the service differently. */
  readonly notes?: (() => readonly string[]) | undefined;
  /** Returns a clause if faults may not have reached the instances. */
  readonly findGap?: (() => string | undefined) | undefined;
  /** The hosts that the instances were refused. */
  readonly outside?: OutsideHosts | undefined;
  /** Closes all ports, and stops the instances that it has started. */
  close(): Promise<readonly InstanceResult[]>;
}

/** The name under which the requests to a service with `url` are recorded. */
export const externalTarget = "service";
