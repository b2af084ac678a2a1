// Connects perform-operation.ts to the admin API of a real cluster, which is reached directly or through its console.
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { HttpReply } from "@azimuth/operator/http.ts";
import { fieldOf, listAt, numberAt, stringAt, textsAt } from "@azimuth/operator/json-fields.ts";
import { withdrawalOf, type StopRequest } from "@azimuth/operator/stops/perform-stop.ts";
import type { Answer, Interruption, OperatedCluster } from "./perform-operation.ts";

/** The part that works on any cluster. Only a local one can start and end the process of a node. */
export type OperationAccess = Omit<OperatedCluster, "add" | "discard">;

export interface OperationApi {
  /** Returns a body without members if the status cannot be read. */
  status(): Promise<Partial<ClusterStatus>>;
  listNodes(): Promise<HttpReply>;
  requestNodeAction(name: string, action: "drain" | "use" | "remove", force: boolean): Promise<HttpReply>;
  stop(request: StopRequest): Promise<HttpReply>;
}

/** The time for which one attempt waits for permission. Only an attempt that waits is shown in the status. */
const attemptMs = 1_000;
const catchUpMs = 5_000;

export function operationAccess(api: OperationApi): OperationAccess {
  /** The processes that the attempts of an unfinished restart have started. */
  const startedByHolder = new Map<string, readonly string[]>();
  return {
    async listNodes() {
      const { status, body } = await api.listNodes();
      if (status !== 200) return undefined;
      return listAt(body, "nodes").map((node) => ({
        name: stringAt(node, "name") ?? "",
        state: stringAt(node, "state") ?? "",
        replicas: numberAt(node, "copies") ?? 0,
      }));
    },
    request: async (name, action, force) => answerOf(await api.requestNodeAction(name, action, force)),
    async findDrainWait(name) {
      const { waiting = [] } = await api.status();
      return waiting.find(({ operation, target }) => operation === "drain" && target === name)?.reason;
    },
    async listProcesses() {
      const status = await api.status();
      const removed = await removedNodes(api, status);
      return status.nodes && processesOf(status).filter(({ name }) => !removed.includes(name));
    },
    async interrupt(request) {
      const started = startedByHolder.get(request.holder);
      startedByHolder.delete(request.holder);
      const reply = await api.stop({ ...stopRequestOf(request), ...(started && { started }) });
      const answer = answerToStop(reply);
      const all = [...(started ?? []), ...textsAt(reply.body, "started", "")];
      if (answer.kind === "not yet" && all.length > 0) startedByHolder.set(request.holder, all);
      return answer;
    },
    async withdraw(request) {
      startedByHolder.delete(request.holder);
      await api.stop(withdrawalOf(request));
    },
    findLag: async (target) => findLag(await api.status(), target),
  };
}

export function stopRequestOf(request: Interruption): StopRequest {
  return { ...request, waitMs: attemptMs, catchUpMs };
}

/** A stop whose result is unknown is not repeated, because that could restart a process twice. */
export function answerToStop(reply: HttpReply): Answer {
  const answer = answerOf(reply);
  const unchanged = stringAt(reply.body, "unchanged");
  if (answer.kind === "done" && unchanged !== null) return { kind: "refused", reason: unchanged };
  return answer.kind === "unknown" ? { kind: "failed", reason: answer.reason } : answer;
}

function answerOf({ status, body }: HttpReply): Answer {
  if (status === 200) return { kind: "done" };
  const [problem = `The cluster responded with status ${status}.`] = textsAt(body, "problems", "");
  const reason = stringAt(body, "error") ?? problem;
  if (fieldOf(body, "isUnsafe") === true) return { kind: "not yet", reason };
  return { kind: status < 500 ? "refused" : "unknown", reason };
}

/** Returns the nodes that the status has, but not the cluster map. The container of a removed node may remain. */
export async function removedNodes(api: OperationApi, { nodes = [] }: Partial<ClusterStatus>): Promise<string[]> {
  const members = textsAt((await api.listNodes()).body, "nodes", "name");
  return members.length === 0 ? [] : nodes.map(({ name }) => name).filter((name) => !members.includes(name));
}

/** Returns the nodes of all regions, and then the routers. */
export function processesOf({ nodes = [], regions = [], routers = [] }: Partial<ClusterStatus>) {
  return [...nodes, ...regions.slice(1).flatMap((region) => region.nodes), ...routers];
}

function findLag(status: Partial<ClusterStatus>, target: string): string | undefined {
  if (status.nodes === undefined) return "The status of the cluster cannot be read.";
  const partitions = (status.regions ?? [status]).flatMap((region) => region.partitions ?? []);
  for (const process of processesOf(status).filter(({ name, zone }) => name === target || zone === target)) {
    const { name, state } = process;
    if (state !== "running") return `${name} is ${state === "silent" ? "not responding" : state}.`;
    if ("isReady" in process && process.isReady === false) return `${name} is not ready.`;
    const behind = partitions.find(({ impaired = [] }) => impaired.some(({ node }) => node === name));
    if (behind !== undefined) return `${name} has not caught up with partition ${behind.group}.`;
  }
  return undefined;
}
