// Connects perform-stop.ts to a real cluster: the status says which processes serve, any healthy node of their region
// forwards a question to the control plane (POST /stops), and the host agents act.
import { tableLedBy } from "@azimuth/faults/targets.ts";
import { regionOf } from "@azimuth/regions/region-names.ts";
import { actOnProcesses } from "../act-on-processes.ts";
import type { NodeState } from "../cluster-status.ts";
import { firstHealthy } from "../first-healthy.ts";
import type { StopPermission } from "../hosting/readiness.ts";
import { fieldOf, stringAt } from "../json-fields.ts";
import { canonicalPlace, processesIn } from "../regions/fault-targets.ts";
import { allNodesOf, membersIn, regionNamesOf } from "../regions/region-sources.ts";
import { leaderOf, sendFault, type FaultDeps, type FaultSources } from "../send-fault.ts";
import type { ResolvedTarget, StoppableCluster, TargetProcess } from "./perform-stop.ts";

const healthTimeoutMs = 2000;
/** A node responds to GET /readiness within two seconds. */
const readinessTimeoutMs = 4000;

/** `sources` has the timeout of an action. `status` must not return a poll that began before the call. */
export function stoppableCluster(
  deps: FaultDeps & Pick<StoppableCluster, "clock">,
  sources: FaultSources,
): StoppableCluster {
  const { clock, fetchJson } = deps;
  return {
    clock,
    resolve: (target) => resolve(deps, sources, target),
    ask: (command) => ask(deps, sources, command),
    act: (action, target, { forMs, only } = {}) =>
      action === "stop" && forMs !== undefined
        ? sendFault(deps, sources, { kind: action, target, forMs })
        : actOnProcesses(fetchJson, { ...sources, action, target, only, keepsPorts: true }),
    async readinessProblem(name) {
      const member = [...allNodesOf(sources), ...sources.routers].find((each) => each.name === name);
      if (member === undefined) return "It no longer belongs to the cluster.";
      const result = await fetchJson(`http://${member.http}/readiness`, { timeoutMs: readinessTimeoutMs });
      if (result.kind === "unreachable") return `It does not respond (${result.reason}).`;
      return result.status === 200 ? undefined : (stringAt(result.body, "reason") ?? "It is not ready.");
    },
  };
}

async function resolve({ status }: FaultDeps, sources: FaultSources, target: string): Promise<ResolvedTarget> {
  const current = await status();
  const table = tableLedBy(target);
  const place = table === undefined ? canonicalPlace(sources, target) : (leaderOf(table, current) ?? target);
  const views = [...(current.regions ?? [current]).flatMap(({ nodes }) => nodes), ...current.routers];
  const members = processesIn(sources, place).map(({ name, kind }) => {
    const view = views.find((each) => each.name === name);
    return { name, kind, state: stateOf(view?.state), keepsPorts: view?.keepsPorts };
  });
  const gateways = current.others
    .filter(({ name, kind }) => kind === "gateway" && name === place)
    .map(({ name, state }): TargetProcess => ({ name, kind: "gateway", state: stateOf(state) }));
  return { place, processes: [...members, ...gateways] };
}

/** An unreachable process has no agent that could stop it. */
function stateOf(state: NodeState = "running"): TargetProcess["state"] {
  if (state === "running" || state === "silent") return "serving";
  return state === "paused" ? state : "down";
}

type Command = Parameters<StoppableCluster["ask"]>[0];

/** Asks the control plane of each region concerned. Each ignores the names that it does not know. */
async function ask(deps: FaultDeps, sources: FaultSources, command: Command): Promise<StopPermission> {
  const names = command.operation === "AskToStop" ? [...command.nodes, ...command.routers] : command.names;
  for (const region of new Set(names.map((name) => regionOf(regionNamesOf(sources), name)))) {
    const permission = await askRegion(deps, { ...sources, ...membersIn(sources, region) }, command);
    if (!permission.mayStop) return permission;
  }
  return { mayStop: true };
}

async function askRegion({ fetchJson }: FaultDeps, sources: FaultSources, command: Command): Promise<StopPermission> {
  const { nodes } = sources;
  const refuse = (reason: string): StopPermission => ({ mayStop: false, reason });
  let refusal = refuse("No storage node responds, so the control plane cannot say whether the stop is safe.");
  // A healthy node may be cut off from the control plane, so each zone is tried.
  for (let left = nodes; left.length > 0;) {
    const node = await firstHealthy(fetchJson, { nodes: left, healthTimeoutMs });
    if (node === undefined) break;
    const { timeoutMs } = sources;
    const result = await fetchJson(`http://${node.http}/stops`, { method: "POST", body: command, timeoutMs });
    if (result.kind === "unreachable") refusal = refuse(`${node.name} stopped responding (${result.reason}).`);
    else if (result.status === 404) return refuse(`${node.name} runs an earlier version, which cannot check a stop.`);
    else if (fieldOf(result.body, "mayStop") === true) return { mayStop: true };
    else {
      refusal = refuse(stringAt(result.body, "reason") ?? stringAt(result.body, "error") ?? "The node gave no reason.");
      if (fieldOf(result.body, "isUndecided") !== true) break;
    }
    left = left.filter(({ zone }) => zone !== node.zone);
  }
  return refusal;
}
