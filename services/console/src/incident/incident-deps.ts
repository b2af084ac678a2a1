// What a mystery incident needs from the console, and the requests to the cluster that its parts share.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { Sources } from "@azimuth/operator/collect-status.ts";
import type { HttpReply } from "@azimuth/operator/http.ts";
import { stringAt, textsAt } from "@azimuth/operator/json-fields.ts";
import { requestNodeAction, type NodeActionBody } from "@azimuth/operator/node-actions.ts";
import { performStopOnce } from "@azimuth/operator/stops/perform-stop.ts";
import { stoppableCluster } from "@azimuth/operator/stops/stoppable-cluster.ts";
import type { DrillManager, DrillManagerDeps, DrillText } from "../drill-manager.ts";
import type { ServiceAccess } from "../service-access.ts";
import type { FaultMask } from "./fault-mask.ts";
import type { FiredAlert } from "./incident-record.ts";

export interface IncidentDeps extends DrillManagerDeps {
  readonly builtInIncidents?: () => readonly DrillText[];
  readonly status: () => Promise<ClusterStatus>;
  readonly access: Pick<ServiceAccess, "open">;
  readonly drills: Pick<DrillManager, "orders" | "archive">;
  readonly mask: FaultMask;
  readonly signals: { wake(): void; readonly history: readonly FiredAlert[] };
  readonly log: Pick<Logger, "unexpected"> | undefined;
}

export interface IncidentCluster extends Sources {
  readonly actionTimeoutMs: number;
  readonly balancer?: string | undefined;
}

const holderBytes = 8;
/** How long a restart waits for permission, while the operator waits for its response. */
const permissionMs = 5000;

export function forActions(cluster: IncidentCluster): Sources {
  return { ...cluster, timeoutMs: cluster.actionTimeoutMs };
}

export function changeNode(deps: IncidentDeps, cluster: IncidentCluster, change: NodeActionBody): Promise<HttpReply> {
  return requestNodeAction(deps.fetchJson, { ...forActions(cluster), healthTimeoutMs: cluster.timeoutMs }, change);
}

export function restartWhenSafe(deps: IncidentDeps, cluster: IncidentCluster, target: string): Promise<HttpReply> {
  const holder = toHex(deps.random.bytes(holderBytes));
  const request = { action: "restart", target, holder, waitMs: permissionMs } as const;
  return performStopOnce(stoppableCluster(deps, forActions(cluster)), request);
}

/** Returns null for a successful reply. */
export function errorOf({ status, body }: HttpReply): string | null {
  return status === 200 ? null : (stringAt(body, "error") ?? textsAt(body, "problems", "").join(" "));
}
