// Performs a planned stop or restart of a node, a router or a zone: asks the control plane for permission until it is
// granted, acts, and waits for restarted processes to catch up. A process that is down or paused serves nobody, and
// needs no permission. The cluster is reached only through `StoppableCluster`, so the simulator runs this same code.
import type { AskToStopCommand, ReleaseStopCommand } from "@azimuth/model/maintenance/stop-commands.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { ActedReport } from "../agent-commands.ts";
import type { StopPermission } from "../hosting/readiness.ts";
import type { HttpReply } from "../http.ts";

export interface StopRequest {
  readonly action: "stop" | "restart";
  /** A process, a zone, a region or "leader of TABLE". */
  readonly target: string;
  /** Further targets that the same operation stops next. The permission covers them too. */
  readonly beside?: readonly string[] | undefined;
  /** A random identity of this operation, which is the same in all its attempts. */
  readonly holder: string;
  /** The processes that earlier attempts of this restart have started, and that it does not restart again. */
  readonly started?: readonly string[] | undefined;
  /** Whether the request only gives back the holder's permission (`withdrawalOf`). */
  readonly withdraws?: boolean | undefined;
  /** The time after which a stopped target starts again. */
  readonly forMs?: number | undefined;
  /** Whether to act without permission. */
  readonly force?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
  /** How long to wait for permission. With 0, the default, there is one attempt. */
  readonly waitMs?: number | undefined;
  /** How long to wait for restarted nodes to catch up. The default is 0. */
  readonly catchUpMs?: number | undefined;
}

/** The members that `performStop` adds to the body of the action's response. */
export interface StopReply {
  /** A sentence for each restarted process that had not caught up in time. */
  readonly behind: readonly string[];
  /** A sentence if the target of a stop was already down. Such a stop does not show that stopping is harmless. */
  readonly unchanged?: string;
}

/** The body of a response with status 409. */
export interface StopRefusal {
  readonly error: string;
  readonly isUnsafe: true;
  /** The processes of a restart's target that were down, and have been started nevertheless. */
  readonly started: readonly string[];
}

export interface TargetProcess {
  readonly name: string;
  readonly kind: "storage-node" | "request-router" | "gateway";
  /** "serving" includes a process that runs but does not respond to the operator. */
  readonly state: "serving" | "paused" | "down";
  /** Whether clients can connect to a router throughout its restart, which then needs no permission. */
  readonly keepsPorts?: boolean | undefined;
}

export interface ResolvedTarget {
  /** The name of the process or place, which differs from the target for "leader of TABLE". */
  readonly place: string;
  readonly processes: readonly TargetProcess[];
}

export interface ActOptions {
  readonly forMs?: number | undefined;
  /** The processes of the place that are affected. The default is all. */
  readonly only?: readonly string[] | undefined;
}

export interface StoppableCluster {
  readonly clock: Pick<Clock, "now" | "after">;
  /** Returns the target's processes that serve clients; none for another or an unknown target. */
  resolve(target: string): Promise<ResolvedTarget>;
  /** Sends a command to the control plane of the named processes, as `StorageNode.askToStop` does. */
  ask(command: AskToStopCommand | ReleaseStopCommand): Promise<StopPermission>;
  /** Acts without any check, and returns when it is done. */
  act(action: "stop" | "restart" | "start", place: string, options?: ActOptions): Promise<HttpReply>;
  /** Returns why a process is not ready, or undefined if it is. */
  readinessProblem(name: string): Promise<string | undefined>;
  /** Is called whenever the reason for waiting changes. */
  onWait?(reason: string): void;
}

const pollMs = 250;
/** A router's permission is given back when it serves again, or after this time. */
const routerReadyMsMax = 10_000;

/** Returns the response of `act` with a StopReply, 200 for a permitted dry run, or 409 with a StopRefusal. */
export async function performStop(cluster: StoppableCluster, request: StopRequest): Promise<HttpReply> {
  const { clock } = cluster;
  const { action, force = false, dryRun = false, waitMs = 0 } = request;
  if (request.withdraws === true) {
    await release(cluster, request, [request.target, ...(request.beside ?? [])]);
    return { status: 200, body: {} };
  }
  const deadline = clock.now() + (dryRun ? 0 : waitMs);
  const started: string[] = [];
  for (let lastReason = "", hasStarted = false; ; await pause(clock)) {
    const { place, processes } = await cluster.resolve(request.target);
    const serving = processes.filter(isServing);
    // Stopping a process that has just been started could take away the quorum that it has restored.
    const fresh = serving.filter(({ name }) => started.includes(name) || request.started?.includes(name) === true);
    const due = serving.filter((one) => !fresh.includes(one));
    const permission = force ? granted : await askFor(cluster, request, needingPermission(action, due));
    if (permission.mayStop) {
      if (dryRun) return { status: 200, body: { target: place, processes: [], problems: [], behind: [] } };
      const only = fresh.length === 0 ? undefined : processes.filter((one) => !fresh.includes(one)).map(nameOf);
      const reply = await execute(cluster, request, { place, processes: serving }, only);
      const wasDown = action === "stop" && processes.length > 0 && processes.every(({ state }) => state === "down");
      return wasDown
        ? { ...reply, body: { ...(reply.body as object), unchanged: `${place} was already down.` } }
        : reply;
    }
    // A start harms nothing, and may restore the quorum that the rest of the restart waits for.
    if (action === "restart" && !dryRun && !hasStarted && processes.some(({ state }) => state === "down")) {
      hasStarted = true;
      const { processes: acted = [] } = (await cluster.act("start", place)).body as { processes?: ActedReport[] };
      started.push(...acted.filter(({ changed }) => changed).map(({ name }) => name));
    }
    const { reason } = permission;
    if (clock.now() >= deadline) {
      return { status: 409, body: { error: reason, isUnsafe: true, started } satisfies StopRefusal };
    }
    if (reason !== lastReason) cluster.onWait?.(reason);
    lastReason = reason;
  }
}

/** Performs a stop that is not repeated after a refusal. */
export async function performStopOnce(cluster: StoppableCluster, request: StopRequest): Promise<HttpReply> {
  const reply = await performStop(cluster, request);
  if (reply.status === 409 && request.dryRun !== true) await performStop(cluster, withdrawalOf(request));
  return reply;
}

/**
 * Returns the request that ends a stop which is given up. Its holder may have a permission despite a refusal: from an
 * earlier target, from another region, or in a lost response. A holder that asks again must not send it, because it
 * could arrive late and end the next permission. It is a dry run, so that nobody records it as an action.
 */
export function withdrawalOf({ action, target, beside, holder }: StopRequest): StopRequest {
  return { action, target, beside, holder, dryRun: true, withdraws: true };
}

/** Gives back the permission for the processes of these targets that still serve. */
async function release(cluster: StoppableCluster, request: StopRequest, targets: readonly string[]): Promise<void> {
  const resolved = await Promise.all(targets.map((target) => cluster.resolve(target)));
  const serving = resolved.flatMap(({ processes }) => processes.filter(isServing));
  const names = [...namesOf(serving, "storage-node"), ...namesOf(serving, "request-router")];
  if (request.force === true || names.length === 0) return;
  await cluster.ask({ operation: "ReleaseStop", holder: request.holder, names });
}

const granted: StopPermission = { mayStop: true };

async function askFor(
  cluster: StoppableCluster,
  { action, target, holder, beside = [], dryRun = false, waitMs = 0 }: StopRequest,
  own: readonly TargetProcess[],
): Promise<StopPermission> {
  if (own.length === 0) return granted;
  const others = await Promise.all(beside.map((other) => cluster.resolve(other)));
  const serving = [...own, ...others.flatMap(({ processes }) => processes.filter(isServing))];
  if (namesOf(serving, "gateway").length > 0) {
    return { mayStop: false, reason: "The gateway is the cluster's endpoint, so its clients could not connect." };
  }
  return cluster.ask({
    operation: "AskToStop",
    nodes: namesOf(serving, "storage-node"),
    routers: namesOf(serving, "request-router"),
    holder,
    ...(dryRun ? { isDryRun: true } : waitMs > 0 && { waitsAs: { operation: action, target } }),
  });
}

async function execute(
  cluster: StoppableCluster,
  request: StopRequest,
  { place, processes }: ResolvedTarget,
  only: readonly string[] | undefined,
): Promise<HttpReply> {
  const { action, holder, beside = [], forMs, force = false, catchUpMs = 0 } = request;
  // If the restart has started every process, a further start only reports them.
  const acting = cluster.act(only?.length === 0 ? "start" : action, place, only?.length === 0 ? {} : { forMs, only });
  const reply = await acting.catch(async (error: unknown) => {
    await release(cluster, request, [place, ...beside]);
    throw error;
  });
  const routers = namesOf(processes, "request-router");
  const nodes = namesOf(processes, "storage-node");
  const behind =
    action === "restart" && reply.status === 200
      ? await Promise.all([
          ...nodes.map((name) => (catchUpMs > 0 ? untilReady(cluster, name, catchUpMs) : [])),
          ...routers.map((name) => untilReady(cluster, name, force ? catchUpMs : routerReadyMsMax)),
        ])
      : [];
  // The control plane sees by itself when a node has returned. After 502 an agent may still be stopping one.
  const isUntouched = reply.status >= 400 && reply.status < 500;
  const names = needingPermission(action, processes)
    .filter(({ kind }) => kind === "request-router" || (isUntouched && kind === "storage-node"))
    .map(({ name }) => name);
  if (!force && names.length > 0) await cluster.ask({ operation: "ReleaseStop", holder, names });
  if (isUntouched) await release(cluster, request, beside);
  return { ...reply, body: { ...(reply.body as object), behind: behind.flat() } satisfies StopReply };
}

/** Returns no sentence if the process is ready in time, and else one. */
async function untilReady(cluster: StoppableCluster, name: string, withinMs: number): Promise<readonly string[]> {
  const { clock } = cluster;
  for (const deadline = clock.now() + withinMs; ; await pause(clock)) {
    const problem = await cluster.readinessProblem(name);
    if (problem === undefined) return [];
    if (clock.now() >= deadline) return [`${name} has not caught up yet: ${problem}`];
  }
}

function needingPermission(action: StopRequest["action"], serving: readonly TargetProcess[]): readonly TargetProcess[] {
  return serving.filter(({ keepsPorts }) => action !== "restart" || keepsPorts !== true);
}

function nameOf({ name }: TargetProcess): string {
  return name;
}

function isServing({ state }: TargetProcess): boolean {
  return state === "serving";
}

function namesOf(processes: readonly TargetProcess[], kind: TargetProcess["kind"]): readonly string[] {
  return processes.filter((process) => process.kind === kind).map(({ name }) => name);
}

function pause(clock: StoppableCluster["clock"]): Promise<void> {
  return new Promise((resolve) => clock.after(pollMs, resolve));
}
