// The interface by which a running drill reaches the cluster: it begins and ends faults, sends requests, and reads
// the records that routers keep of the application's requests. cluster-deps.ts implements it for a real cluster;
// tests bring their own.
import type { CurrentFault, FaultSpec } from "@azimuth/faults/fault.ts";
import type { RecordedRequests } from "@azimuth/operator/request-record.ts";
import type { StartApplication } from "./application.ts";
import type { Service, ServiceDeps } from "./load/service-client.ts";

export interface Injected {
  /** Those that began; none when the wish was done at once, as a restart is. */
  readonly faults: readonly CurrentFault[];
  /** Sentences: what was not done. */
  readonly problems: readonly string[];
}

export interface InjectedSpec extends Injected {
  /** False: nothing was done, and `problems` says why. */
  readonly hasBegun: boolean;
}

export interface DrillDeps extends ServiceDeps {
  /** For the built-in loads, and for claims about the data. */
  readonly service: Service;
  inject(spec: FaultSpec): Promise<InjectedSpec>;
  /** Ends every fault and starts again what one has stopped; gives sentences on what is left. */
  heal(): Promise<readonly string[]>;
  /** What strikes now, whoever asked for it. */
  listFaults(): Promise<readonly CurrentFault[]>;
  /** Has the routers keep whole requests for so long; gives sentences on those that do not. */
  keepRequests(forMs: number): Promise<readonly string[]>;
  /** What each router noted after the request with this number. */
  readRequests(after: Readonly<Record<string, number>>): Promise<readonly RecordedRequests[]>;
  /** Starts a command with the AWS variables of the cluster; absent where no commands are run. */
  readonly startApplication?: StartApplication | undefined;
  /** For claims; undefined where no commands are run. */
  readonly runCommand: ((command: string) => Promise<CommandResult>) | undefined;
}

export interface CommandResult {
  readonly exitCode: number;
  /** The last lines that it wrote. */
  readonly output: string;
}
