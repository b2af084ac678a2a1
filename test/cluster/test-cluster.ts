// A real local cluster for tests: processes, RocksDB, gRPC, on free ports and in a directory of its own, with hands on
// its switches. `stop` ends every process and removes the directory.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { consoleLink } from "@azimuth/cli/cluster/console-access.ts";
import { fetchJsonOf } from "@azimuth/local-cluster/local-agent.ts";
import { startLocalCluster, stopLocalCluster } from "@azimuth/local-cluster/local-cluster.ts";
import type { ClusterOptions } from "@azimuth/operator/options.ts";
import type { LocalCluster } from "@azimuth/local-cluster/local-plan.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { fetchAsOwner } from "../owner-fetch.ts";
import { hangMs, until } from "../wait.ts";
import { modeOptions } from "./cluster-mode.ts";
import type { Endpoint } from "./load.ts";

export type SwitchAction = "kill" | "restart" | "pause" | "resume" | "cut" | "heal";

interface StatusGroup {
  readonly group: number;
  readonly role: string;
  readonly applied: number;
  readonly commit: number;
  readonly initialised: boolean;
}

interface RouterStatus {
  readonly nodes: readonly { readonly number: number; readonly name: string }[];
  readonly partitions: readonly { readonly partition: number; readonly voters: readonly number[] }[];
}

export interface TestCluster {
  /** The plan. Its `console` has the login on a system that needs one. */
  readonly cluster: LocalCluster;
  readonly directory: string;
  readonly endpoint: Endpoint;
  readonly nodes: readonly string[];
  act(action: SwitchAction, target: string): Promise<void>;
  /** A node's GET /status; undefined when it does not answer. */
  status(node: string): Promise<{ readonly groups: readonly StatusGroup[] } | undefined>;
  /** What the console shows. */
  overview(): Promise<ClusterStatus>;
  /** Node names of each partition's voters, by the router's map; the newest partition is the last. */
  voters(): Promise<readonly (readonly string[])[]>;
  /** The running node that leads most groups. */
  busiestLeader(): Promise<string>;
  /** Waits until every node answers and every group's replicas have applied what their leader has committed. */
  caughtUp(): Promise<void>;
  stop(): Promise<void>;
}

export async function startTestCluster(options: ClusterOptions = {}): Promise<TestCluster> {
  const directory = mkdtempSync(join(tmpdir(), "azimuth-test-"));
  // With several partitions a table has leaders on all nodes, so that each test of a failure meets some.
  const several = { partitionsPerTable: 4 };
  const starting = startLocalCluster({ directory, freePorts: true, ...several, ...modeOptions(), ...options });
  const { cluster: plan, credentials } = await starting.catch(async (error: unknown) => {
    // What a start that took too long leaves running would slow down every test after it. The logs stay.
    await stopLocalCluster(directory);
    throw error;
  });
  if (credentials === undefined) throw new Error("the cluster has no credentials");
  const cluster = { ...plan, console: consoleLink(plan, directory) };
  const nodes = cluster.nodes.map(({ name }) => name);
  const [fetchJson, failureByNode] = [fetchJsonOf(directory), new Map<string, string>()];

  async function act(action: SwitchAction, target: string): Promise<void> {
    // Who is on the other side of a cut is worked out by the console.
    const isOfNetwork = action === "cut" || action === "heal";
    const response = await fetchAsOwner(
      directory,
      `${isOfNetwork ? `${cluster.console}/api` : `http://${cluster.agents[0]}`}/${action}`,
      {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ target }),
      },
    );
    if (!response.ok) throw new Error(`${action} ${target}: ${await response.text()}`);
  }

  async function status(node: string): Promise<{ groups: StatusGroup[] } | undefined> {
    const address = cluster.nodes.find(({ name }) => name === node)?.http;
    const result = await fetchJson(`http://${address}/status`, { timeoutMs: 1000 });
    if (result.kind === "reply") return result.body as { groups: StatusGroup[] };
    failureByNode.set(node, `${address}: ${result.reason}`);
    return undefined;
  }

  async function overview(): Promise<ClusterStatus> {
    const response = await fetch(`${cluster.console}/api/status`, { signal: AbortSignal.timeout(hangMs) });
    return (await response.json()) as ClusterStatus;
  }

  async function voters(): Promise<readonly (readonly string[])[]> {
    const map = (await (await fetchAsOwner(directory, `http://${cluster.routerHttp}/status`)).json()) as RouterStatus;
    const nameOf = (replica: number): string =>
      map.nodes.find(({ number }) => number === nodeOfReplica(replica))?.name ?? `${replica}`;
    return map.partitions
      .toSorted((one, other) => one.partition - other.partition)
      .map((each) => each.voters.map(nameOf));
  }

  async function busiestLeader(): Promise<string> {
    let best = { node: nodes[0] as string, leads: -1 };
    for (const node of nodes) {
      const leads =
        (await status(node))?.groups.filter(({ group, role }) => group !== 0 && role === "leader").length ?? -1;
      if (leads > best.leads) best = { node, leads };
    }
    return best.node;
  }

  /**
   * Under load there may be no instant at which all followers are level with their leaders. So a replica has to have
   * what was committed at the look `before` this one.
   */
  async function lookAtReplicas(before: ReadonlyMap<number, number> = new Map()) {
    const statuses = await Promise.all(nodes.map(status));
    const leaders = statuses.flatMap((each) => each?.groups ?? []).filter(({ role }) => role === "leader");
    const committed = new Map(leaders.map(({ group, commit }) => [group, commit]));
    const isBehind = ({ group, applied, initialised }: StatusGroup): boolean =>
      !initialised || !committed.has(group) || applied < (before.get(group) ?? committed.get(group)!);
    const behind = nodes.flatMap(
      (node, at) =>
        statuses[at]?.groups.filter(isBehind).map(({ group }) => `group ${group} on ${node}`) ?? [
          `${node} does not answer (${failureByNode.get(node)})`,
        ],
    );
    return { committed, behind };
  }

  return {
    cluster,
    directory,
    nodes,
    endpoint: { url: cluster.endpoint, ...credentials },
    act,
    status,
    overview,
    voters,
    busiestLeader,
    async caughtUp() {
      let look = await lookAtReplicas();
      await until(
        () => `these replicas catch up: ${look.behind.join(", ")}`,
        async () => {
          if (look.behind.length > 0) look = await lookAtReplicas(look.committed);
          return look.behind.length === 0;
        },
        { pollMs: 100 },
      );
    },
    async stop() {
      await stopLocalCluster(directory);
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
