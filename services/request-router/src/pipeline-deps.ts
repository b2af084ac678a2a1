// The interface (doors) through which the router's pipeline reaches the rest of the router and the cluster.
// request-router.ts supplies the real ones, tests supply their own.
import type { Dispatcher } from "@azimuth/cluster/delivery/dispatch.ts";
import type { PartitionRecord } from "@azimuth/cluster/map/cluster-map.ts";
import type { SyncMap } from "@azimuth/cluster/map/map-sync.ts";
import type { ControlClient } from "@azimuth/cluster/control/control-client.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import type { TransferOutcome, TransferRequest } from "@azimuth/operations/transfers/transfer-plan.ts";
import type { Gate } from "@azimuth/access/authorization/gate.ts";
import type { Authenticate } from "@azimuth/access/authentication/authenticate.ts";
import type { ResponseFaultInjector } from "./response-faults.ts";
import type { Recorder } from "./record/recorder.ts";
import type { RouterMetrics } from "./metrics/router-metrics.ts";
import type { TableCatalog } from "@azimuth/cluster/client/table-catalog.ts";
import type { LoadShedder } from "./load-shedding/load-shedder.ts";

export interface PipelineDeps {
  /** By which time limits are kept (foundation, awake-clock.ts). */
  readonly clock: Clock;
  /** By which latency is measured. */
  readonly stopwatch: Pick<Clock, "now">;
  readonly random: Random;
  readonly log: Logger;
  readonly metrics: RouterMetrics;
  /** Absent: requests leave no record. */
  readonly recorder?: Pick<Recorder, "keep">;
  /** Absent: no fault strikes the answers. */
  readonly responseFaults?: ResponseFaultInjector;
  readonly authenticate: Authenticate;
  /** Absent: every caller may do everything, and there is no trail. */
  readonly gate?: Gate;
  readonly catalog: TableCatalog;
  /** Absent: this router's copy of the map is taken as it is. */
  readonly syncMap?: SyncMap;
  readonly dispatcher: Dispatcher;
  /** Of a table or global index, as this router's map knows them, in the order of their tokens. */
  partitionsOf(tableId: number): readonly PartitionRecord[];
  readonly controlClient: ControlClient;
  readonly loadShedder: LoadShedder;
  /** Exports and imports. */
  readonly transfers: { carryOut(request: TransferRequest): Promise<TransferOutcome> };
  /** True: all attempts of an SDK's call are one write. False, as on the service: each is a request of its own. */
  readonly recognisesRetries: boolean;
  readonly parseContext: Omit<ParseContext, "findTable">;
  /** Longest time a request may take, once it has its turn, before it is answered with a retryable error. */
  readonly deadlineMs: number;
  /** How long a table operation waits for a table on its way to another state. */
  readonly tableWaitMs: number;
}
