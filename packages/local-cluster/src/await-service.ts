// Waits until a local cluster serves its clients: the router is well and has told the root access key, the
// control plane answers a strongly consistent request sent to the endpoint, and every partition has a leader.
// It waits as long as there is progress, and says what it waits for.
import { randomUUID } from "node:crypto";
import { setTimeout as wait } from "node:timers/promises";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { collectStatus } from "@azimuth/operator/collect-status.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { sendSigned } from "@azimuth/operator/signed-client.ts";
import type { Credentials } from "./local-files.ts";
import type { LocalCluster } from "./local-plan.ts";

const pollMs = 15;
const lookEveryMs = 500;
const tellAfterMs = 5_000;
const tellAgainMs = 30_000;
const askMs = 1_000;
const statusMs = 800;
/** Clients could begin; the rest is given this long to come up too. */
const stragglerMs = 10_000;
/** Time limit of one request to the router, which itself gives up after five seconds. */
const requestMs = 6_000;

export type Verdict =
  | {
    readonly kind: "served";
    /** Undefined when authentication is off. */
    readonly credentials: Credentials | undefined;
    /** Nodes, or the console, that run and do not answer: clients are served without them. */
    readonly silent: readonly string[];
  }
  | { readonly kind: "waiting"; readonly for: string };

export interface AwaitOptions {
  /** How long it waits while nothing moves. */
  readonly quietMs: number;
  /** Called every half second and at the end; may mend something, and throws when waiting has become pointless. */
  readonly look: (isServed: boolean) => Promise<void>;
  /** Called when it has waited for some seconds, when what it waits for changes, and now and then. */
  readonly tell: (waitingFor: string, seconds: number) => void;
}

/** Ends with "waiting" when nothing has moved for too long. */
export async function awaitService(
  fetchJson: FetchJson, cluster: LocalCluster, options: AwaitOptions,
): Promise<Verdict> {
  const began = performance.now();
  let [looked, told, moved, served] = [began, began, began, Infinity];
  let seen = "";
  let said = "";
  for (;;) {
    const verdict = await judge(fetchJson, cluster);
    const now = performance.now();
    if (verdict.kind === "served") {
      served = Math.min(served, now);
      if (verdict.silent.length === 0 || now - served > stragglerMs) {
        await options.look(true);
        return verdict;
      }
    }
    if (now - looked >= lookEveryMs) {
      looked = now;
      await options.look(verdict.kind === "served");
      const status = await statusOf(fetchJson, cluster);
      if (signsOf(status) !== seen) moved = now;
      seen = signsOf(status);
      if (now - moved > options.quietMs) return verdict;
      const words = inWords(verdict.kind === "waiting" ? verdict.for : "the console to answer", status);
      if (now - told >= (words === said ? tellAgainMs : tellAfterMs)) {
        told = now;
        said = words;
        options.tell(words, Math.round((now - began) / 1000));
      }
    }
    await wait(pollMs);
  }
}

async function judge(fetchJson: FetchJson, cluster: LocalCluster): Promise<Verdict> {
  const router = `http://${cluster.routerHttp}`;
  const health = await fetchJson(`${router}/health`, { timeoutMs: askMs });
  if (health.kind === "unreachable") return { kind: "waiting", for: "the router to answer" };
  if (health.status !== 200) return { kind: "waiting", for: "the router to reach nodes in two zones" };
  const credentials = cluster.auth ? await rootCredentials(fetchJson, router) : undefined;
  if (cluster.auth && credentials === undefined) return { kind: "waiting", for: "the root access key" };
  if (!(await servesRequests(fetchJson, cluster, credentials))) {
    return { kind: "waiting", for: "the control plane to answer" };
  }
  const status = await statusOf(fetchJson, cluster);
  const { partitions, others } = status;
  const leaderless = partitions.filter(({ leader }) => leader === null).length;
  if (leaderless > 0) return { kind: "waiting", for: `a leader of ${leaderless} of ${partitions.length} partitions` };
  const page = await fetchJson(`${cluster.console}/health`, { timeoutMs: askMs, isPublic: true });
  const hasPage = page.kind === "reply" || others.every(({ kind, state }) => kind !== "console" || state !== "running");
  return { kind: "served", credentials, silent: [...silentNodes(status), ...(hasPage ? [] : ["console"])] };
}

async function rootCredentials(fetchJson: FetchJson, router: string): Promise<Credentials | undefined> {
  const result = await fetchJson(`${router}/bootstrap-credentials`, { timeoutMs: askMs });
  if (result.kind === "unreachable" || result.status !== 200) return undefined;
  const { accessKeyId, secretAccessKey } = result.body as Partial<Credentials>;
  if (typeof accessKeyId !== "string" || typeof secretAccessKey !== "string") return undefined;
  return { accessKeyId, secretAccessKey };
}

/** ListTables is answered by the leader of the control plane, after it has made sure that it leads. */
async function servesRequests(
  fetchJson: FetchJson, { endpoint, region }: LocalCluster, rootKey: Credentials | undefined,
): Promise<boolean> {
  const credentials = rootKey ?? { accessKeyId: "any", secretAccessKey: "any" };
  const result = await sendSigned(fetchJson, { endpoint, region, credentials }, {
    operation: "ListTables", input: {}, invocationId: randomUUID(), now: Date.now(), timeoutMs: requestMs,
  });
  return result.kind === "ok";
}

function statusOf(fetchJson: FetchJson, { cluster, nodes, routers, agents }: LocalCluster): Promise<ClusterStatus> {
  return collectStatus(fetchJson, { cluster, nodes, routers, agents, timeoutMs: statusMs }, Date.now());
}

/** Changes when anything does that a starting cluster has to do. */
function signsOf({ nodes, routers, partitions }: ClusterStatus): string {
  return JSON.stringify([
    [...nodes, ...routers].map(({ state, since, revision }) => [state, since, revision]),
    partitions.map(({ group, leader, replicas }) => [group, leader, replicas.map(({ applied }) => applied)]),
  ]);
}

function silentNodes({ nodes }: ClusterStatus): readonly string[] {
  return nodes.filter(({ state }) => state === "silent").map(({ name }) => name);
}

function inWords(waitingFor: string, status: ClusterStatus): string {
  const silent = silentNodes(status);
  return silent.length === 0 ? waitingFor : `${silent.join(", ")} to answer`;
}
