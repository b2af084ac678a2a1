// The dependencies of a running drill (a fault experiment): fault injection, a DynamoDB endpoint, and the routers'
// request logs. cluster-deps.ts implements them for a real cluster; tests use mocks.
import type { ClusterEvent } from "@azimuth/cluster/events/cluster-event.ts";
import type { CurrentFault, FaultSpec } from "@azimuth/faults/fault.ts";
import type { OutsideFaults } from "@azimuth/faults/outside-fault.ts";
import type { EndedFault } from "@azimuth/operator/agent-commands.ts";
import type { Claim, SendClaim } from "@azimuth/operator/agents/claim.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { OperationTimeline } from "@azimuth/operator/operations/operation-timeline.ts";
import type { RecordedRequests } from "@azimuth/operator/request-record.ts";
import type { OperationAccess } from "@azimuth/runs/cluster/operation-access.ts";
import type { ServiceDeps } from "@azimuth/runs/loads/service-client.ts";
import type { OpenDeployment } from "@azimuth/zonal-service/deployment.ts";
import type { CpuTimes } from "@azimuth/zonal-service/machine-load.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import type { GivenSecrets } from "../evidence/conceal.ts";
import type { Service } from "@azimuth/operator/signed-client.ts";
import type { Ending } from "@azimuth/harness/sleep.ts";
import type { LeaderMove } from "@azimuth/operator/operations/move-leader.ts";
import type { LoadSpec } from "@azimuth/runs/loads/load-spec.ts";
import type { RunningLoad } from "@azimuth/runs/loads/load.ts";
import type { CapacityReading } from "../evidence/consumed-capacity.ts";
import type { RegionAccess } from "../evidence/region-access.ts";
import type { StartApplication } from "./application.ts";
import type { KeptService } from "./service/kept-service.ts";

export interface Injected {
  /** The faults that began. The list is empty for a fault without a duration, such as a restart. */
  readonly faults: readonly CurrentFault[];
  /** A message for each part that could not be done. */
  readonly problems: readonly string[];
}

export interface InjectedSpec extends Injected {
  /** False if nothing was injected; `problems` then says why. */
  readonly hasBegun: boolean;
}

export interface DrillDeps extends ServiceDeps {
  /** The endpoint for the built-in loads, and for assertions about the data. */
  readonly service: Service;
  inject(spec: FaultSpec, lease?: Claim["lease"]): Promise<InjectedSpec>;
  /** The drill's claim on the cluster. If it is lost, the drill ends without a verdict. */
  readonly claim?: Pick<Claim, "loss" | "setDrained"> | undefined;
  /** Ends every fault and restarts the stopped processes. Returns a message for each problem that remains. */
  heal(): Promise<readonly string[]>;
  /** Returns all active faults, including those that the drill did not inject. */
  listFaults(): Promise<readonly CurrentFault[]>;
  /** Returns the host agents' parts of the ended faults, by this process's clock; undefined if none responds. */
  listEndedFaults(): Promise<readonly EndedFault[] | undefined>;
  /**
   * Returns the faults that Azimuth did not inject, or undefined if the console does not respond. Absent for a cluster
   * on this machine.
   */
  readonly listOutsideFaults?: (() => Promise<OutsideFaults | undefined>) | undefined;
  /** Makes the routers record request and response bodies for this long. Returns a message for each failure. */
  keepRequests(forMs: number): Promise<readonly string[]>;
  /** Returns the requests that each router recorded after the given request number; `limit` is a hint. */
  readRequests(after: Readonly<Record<string, number>>, limit?: number): Promise<readonly RecordedRequests[]>;
  /** Returns the counts of consumed and exceeded capacity. */
  readonly readUsage?: (() => Promise<CapacityReading>) | undefined;
  /** Returns the cluster's status. Without it, a drill can neither choose a target nor sample the partitions. */
  readonly readStatus?: (() => Promise<ClusterStatus>) | undefined;
  /** Starts a transfer of leadership, and returns whether the cluster has accepted that. */
  readonly moveLeader?: ((move: LeaderMove) => Promise<boolean>) | undefined;
  /** Returns the cluster's events since a time, or undefined if some are missing. */
  readonly readEvents?: ((since: number) => Promise<readonly ClusterEvent[] | undefined>) | undefined;
  /** The means of operations, which work on any cluster. */
  readonly operations?: OperationAccess | undefined;
  /** The console's record of operations. Absent where a drill takes no notice of those that others begin. */
  readonly timeline?: OperationTimeline | undefined;
  /** Present if the drill's process can start and end the processes of nodes, as on a local cluster. */
  readonly nodes?: NodeChanges | undefined;
  /** True if the cluster's data is deleted after the drill, so that a load can harm no table. */
  readonly discardsData?: boolean | undefined;
  /** Returns the CPU time of this machine. Without it, busy CPUs excuse no slow call. */
  readonly readCpu?: (() => CpuTimes) | undefined;
  /** Absent where the cluster cannot have several regions. */
  readonly regions?: RegionAccess | undefined;
  /** Starts a command with the AWS variables of the cluster; absent where no commands are run. */
  readonly startApplication?: StartApplication | undefined;
  /** Opens the script of the drill's load; absent where no commands are run. */
  readonly openScript?: ((run: ScriptRun) => RunningLoad) | undefined;
  /** Opens the drill's service; absent where no commands are run. */
  readonly openDeployment?: OpenDeployment | undefined;
  /** The service that stays running between the scenarios of `azimuth drill all`. */
  readonly keptService?: KeptService | undefined;
  /** The secrets of the drill, of its command line and of its environment. Without it, only the first are masked. */
  readonly secrets?: Secrets | undefined;
  /** Returns what the drill's secrets are collected from, if `secrets` is absent. */
  readonly givenSecrets?: (() => GivenSecrets) | undefined;
  /** Runs a `command` assertion; undefined where commands are not allowed. */
  readonly runCommand: ((command: string) => Promise<CommandResult>) | undefined;
}

/** The dependencies on a real cluster, which a drill claims first. */
export interface ClusterDeps extends DrillDeps {
  readonly sendClaim: SendClaim;
}

export interface ScriptRun {
  readonly spec: LoadSpec;
  readonly seed: number;
  readonly pendingMax: number;
  /** It is over when the drill is stopped early. */
  readonly ending: Ending;
  /** Ends the drill without a verdict. */
  abort(reason: string): void;
}

/** Each function rejects with a sentence if the cluster refuses the change. */
export interface NodeChanges {
  /** Returns the name of the new node. */
  add(zone: string): Promise<string>;
  /** Ends the process of a node that has been removed from the cluster map. */
  discard(name: string): Promise<void>;
  lose(names: readonly string[]): Promise<void>;
}

/** The dependencies that need no endpoint and no credentials. */
export type AdminDeps = Omit<DrillDeps, "service">;

export interface CommandResult {
  readonly exitCode: number;
  /** The end of the command's output. */
  readonly output: string;
}
