// Waits for the cluster during a reset or a snapshot restore between two tests. The next test must find a cluster that
// serves requests, and none of its reads, not even an eventually consistent one or one of a global index, may see the
// previous test's items.
import { sleep } from "@azimuth/harness/sleep.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { ClusterStatus, RegionDetails } from "@azimuth/operator/cluster-status.ts";
import { collectRequests, type RecordSources } from "@azimuth/operator/collect-requests.ts";
import type { FetchJson } from "@azimuth/operator/http.ts";
import { ControlError } from "./control-error.ts";

export interface AwaitDeps {
  readonly clock: Clock;
  readonly fetchJson: FetchJson;
  readonly status: () => Promise<ClusterStatus>;
}

const serviceMsMax = 60_000;
/** A router gives up on a request after five seconds. */
const requestsMsMax = 6_000;
/** A replica may never catch up during a fault, and neither may an index while an application keeps writing. */
const explainedLagMsMax = 3_000;
const replicasMsMax = 30_000;
/** An election takes about a second, if a quorum runs. */
const electionMsMax = 3_000;
const replicationMsMax = 30_000;
const pauseMsMax = 25;

/** Waits until every process runs and every partition has a leader. Throws if that takes a minute. */
export async function awaitService(deps: AwaitDeps, { routers, timeoutMs }: RecordSources): Promise<ClusterStatus> {
  let waitingFor: string | undefined;
  const served = await poll(deps.clock, serviceMsMax, async () => {
    const [status, ...healths] = await Promise.all([
      deps.status(),
      ...routers.map(({ http }) => deps.fetchJson(`http://${http}/health`, { timeoutMs })),
    ]);
    const isHealthy = healths.every((health) => health.kind === "reply" && health.status === 200);
    const problem = (status.regions ?? [status]).map(problemIn).find((each) => each !== undefined);
    waitingFor = problem ?? (isHealthy ? undefined : "a router does not reach two zones");
    return waitingFor === undefined ? status : undefined;
  });
  if (served !== undefined) return served;
  throw new ControlError(503, `The cluster does not serve requests after ${serviceMsMax / 1000} s: ${waitingFor}.`);
}

function problemIn({ nodes, routers, partitions }: RegionDetails): string | undefined {
  const down = [...nodes, ...routers].find(({ state }) => state !== "running");
  if (down !== undefined) return `${down.name} is ${down.state}`;
  const cutOff = [...nodes, ...routers].find(({ cutOffFrom }) => cutOffFrom.length > 0);
  if (cutOff !== undefined) return `${cutOff.name} does not reach ${cutOff.cutOffFrom.join(", ")}`;
  // The replicas of a deleted table have no table, and disappear one after another. Group 0 is the control plane.
  const leaderless = partitions.find(({ group, table, leader }) => leader === null && (group === 0 || table !== null));
  return leaderless && `partition ${leaderless.group} has no leader`;
}

/** Waits for the requests that the routers are executing, because a write could be applied after the reset. */
export async function awaitRequests({ clock, fetchJson }: AwaitDeps, sources: RecordSources): Promise<void> {
  let awaited: ReadonlySet<string> | undefined;
  await poll(clock, requestsMsMax, async () => {
    const pending = (await collectRequests(fetchJson, sources, {}, 0)).flatMap((reply) => reply.pending ?? []);
    const executing = pending.filter(({ isDelayed }) => !isDelayed).map(({ requestId }) => requestId);
    awaited = new Set(executing.filter((id) => awaited?.has(id) ?? true));
    return awaited.size === 0 || undefined;
  });
}

/**
 * Waits until the global indexes and then all replicas that respond have applied the writes so far. System tables,
 * whose names begin with "$", are ignored. An index is named "TABLE/INDEX". Throws if one stays behind, unless a fault
 * or an application's writes explain that.
 */
export async function awaitReplicas(
  { clock, status }: Pick<AwaitDeps, "clock" | "status">,
  hasFaults: () => Promise<boolean>,
): Promise<void> {
  const patientUntil = clock.now() + explainedLagMsMax;
  let isDelivered = false;
  let isWritten = false;
  let lastBacklog = Infinity;
  let waitingFor = "the indexes have not been read";
  let commitByGroup: ReadonlyMap<string, number> | undefined;
  const isDone = await poll(clock, replicasMsMax, async () => {
    const isLate = clock.now() >= patientUntil;
    if (isLate && (await hasFaults())) return true;
    const current = await status();
    const partitions = (current.regions ?? [current])
      .flatMap((region, at) => region.partitions.map((one) => ({ ...one, group: `${at}/${one.group}` })))
      .filter(({ table }) => table !== null && !table.startsWith("$"));
    // Nodes respond at different times, so only the next status is sure to have the last commit of each index.
    const hasIndexes = partitions.some(({ table }) => table?.includes("/"));
    if (hasIndexes && !isDelivered) {
      const backlog = partitions.reduce((sum, { indexBacklog = 0 }) => sum + indexBacklog, 0);
      isWritten ||= backlog > lastBacklog;
      lastBacklog = backlog;
      isDelivered = backlog === 0 || (isLate && isWritten);
      if (!isDelivered)
        waitingFor = `an index of ${partitions.find(({ indexBacklog }) => indexBacklog)?.table} is behind`;
      return undefined;
    }
    const goals = (commitByGroup ??= new Map(partitions.map(({ group, commit }) => [group, commit])));
    const behind = partitions.find(({ group, replicas }) =>
      replicas.some(({ applied }) => applied < (goals.get(group) ?? 0)),
    );
    if (behind !== undefined) waitingFor = `a replica of ${behind.table} is behind`;
    return behind === undefined || undefined;
  });
  if (isDone === true) return;
  throw new ControlError(
    503,
    `Reads may still return the earlier items after ${replicasMsMax / 1000} s: ${waitingFor}.`,
  );
}

/** Waits until the eventually consistent global tables have no unsent changes. Throws if a fault prevents that. */
export async function awaitReplication({ clock, status }: AwaitDeps): Promise<void> {
  let problem: string | undefined;
  const isDone = await poll(clock, replicationMsMax, async () => {
    const { regions = [], links = [] } = await status();
    [problem] = regions.flatMap(({ name, state, backlogs }) =>
      state === "down"
        ? `${name} is down`
        : backlogs
            .filter(({ unsent, isCopying, isComplete }) => unsent > 0 || isCopying || !isComplete)
            .map(({ table, destination }) => `changes of ${table} in ${name} have not reached ${destination}`),
    );
    if (problem === undefined) return true;
    return links.some(({ state }) => state === "cut" || state === "down") ? false : undefined;
  });
  if (isDone === true) return;
  throw new ControlError(503, `The regions may differ, because ${problem}: heal the faults first.`);
}

/** Waits briefly until these tables have leaders, which they lack just after CreateTable and during a failover. */
export async function awaitLeaders(deps: AwaitDeps, names: readonly string[]): Promise<void> {
  await poll(deps.clock, electionMsMax, async () => {
    const { tables, partitions } = await deps.status();
    const isLed = (name: string): boolean => partitions.some(({ table, leader }) => table === name && leader !== null);
    return names.every((name) => isLed(name) || !tables.includes(name)) || undefined;
  });
}

/** Calls `attempt` until it returns a value or the time is over. The pauses start at zero and grow. */
async function poll<Value>(
  clock: Clock,
  msMax: number,
  attempt: () => Promise<Value | undefined>,
): Promise<Value | undefined> {
  const until = clock.now() + msMax;
  for (let attempts = 0; ; attempts++) {
    const value = await attempt();
    if (value !== undefined || clock.now() >= until) return value;
    if (attempts > 1) await sleep(clock, Math.min(pauseMsMax, attempts));
  }
}
