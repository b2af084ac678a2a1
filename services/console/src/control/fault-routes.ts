// The routes that inject and heal (end) faults. Each notifies the open observations, which record a test's traffic and
// faults, so that their verdicts include even a fault that lasted for a millisecond. A drill that reaches only the
// console claims the cluster here, and injects the faults that end with its claim.
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { actOnProcesses, type ActionOptions } from "@azimuth/operator/act-on-processes.ts";
import { processActions } from "@azimuth/operator/agent-commands.ts";
import { claimLeaseMs, sendClaimToAgents, type Claim } from "@azimuth/operator/agents/claim.ts";
import { canonicalPlace, processesIn } from "@azimuth/operator/regions/fault-targets.ts";
import type { HttpReply } from "@azimuth/operator/http.ts";
import {
  endFaults,
  sendFault,
  tablesLedIn,
  type FaultSources,
  type FaultsReply,
} from "@azimuth/operator/send-fault.ts";
import { stringAt } from "@azimuth/operator/json-fields.ts";
import { performStop, performStopOnce } from "@azimuth/operator/stops/perform-stop.ts";
import { stoppableCluster } from "@azimuth/operator/stops/stoppable-cluster.ts";
import { namesProgram } from "@azimuth/zonal-service/instances/placement.ts";
import { awaitLeaders } from "./await-cluster.ts";
import { ControlError } from "./control-error.ts";
import { actOnProgram, restartInstancesIn, sendSplitFault, type InstanceFaultDeps } from "./instance-faults.ts";
import type { Observations } from "./observations.ts";
import { readStopRequest } from "./planned-stop.ts";
import { readMembers } from "./read-members.ts";

export interface FaultRouteDeps extends InstanceFaultDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly observations: Observations;
}

type Route = (body: unknown) => Promise<HttpReply>;

export function faultRoutes(deps: FaultRouteDeps, sources: FaultSources): Readonly<Record<string, Route>> {
  const { clock, fetchJson, observations } = deps;
  const observed = (restarted: unknown, change: () => Promise<HttpReply>) =>
    observations.around(async () => {
      const began = clock.wallNow();
      if (typeof restarted === "string") await restartInstancesIn(deps, sources, restarted);
      const reply = await change();
      if (reply.status !== 200 || typeof restarted !== "string") return reply;
      const names = processesIn(sources, canonicalPlace(sources, restarted)).map(({ name }) => name);
      for (const each of observations.all) each.noteRestart({ kind: "restart", target: restarted }, names, began);
      return reply;
    });
  const inject = async (body: unknown, lease?: Claim["lease"]): Promise<HttpReply> => {
    const parsed = parseFault(body);
    if (parsed.kind === "invalid") return sendFault(deps, sources, body);
    const spec = observations.all.at(-1)?.seeded(parsed.spec) ?? parsed.spec;
    const tables = tablesLedIn(spec);
    if (tables.length > 0) await awaitLeaders(deps, tables);
    return observed(spec.kind === "restart" ? spec.target : undefined, async () => {
      const began = clock.wallNow();
      const reply = await sendSplitFault(deps, sources, spec, lease);
      const { faults, damage = [] } = reply.body as FaultsReply;
      const names = damage.map(({ name }) => name);
      const hasEnded = names.length > 0 && faults.length === 0;
      if (hasEnded) for (const each of observations.all) each.noteRestart(spec, names, began);
      return reply;
    });
  };
  const act =
    (action: string, options: Pick<ActionOptions, "keepsPorts" | "only"> = {}): Route =>
    async (body) => {
      if (action === "heal") checkHeal(body);
      const { target, from, id } = (body ?? {}) as Readonly<Record<string, unknown>>;
      if (
        typeof target === "string" &&
        namesProgram(
          target,
          deps.instances().map(({ name }) => name),
        )
      ) {
        return observed(undefined, () => actOnProgram(deps, sources, { action, target, from }));
      }
      return observed(action === "restart" ? target : undefined, () =>
        action === "heal" && target === undefined
          ? endFaults(deps, sources, id)
          : actOnProcesses(fetchJson, { ...sources, action, target, from, ...options }),
      );
    };
  const plannedStop: Route = (body) =>
    // Only a caller that names a holder can ask again, or withdraw.
    (stringAt(body, "holder") === null ? performStopOnce : performStop)(
      {
        ...stoppableCluster(deps, sources),
        act: (action, target, { forMs, only } = {}) =>
          action === "stop" && forMs !== undefined
            ? inject({ kind: action, target, forMs })
            : act(action, { keepsPorts: true, only })({ target }),
      },
      readStopRequest(body, deps.random),
    );
  return {
    "/api/planned-stop": async (body) => plannedStop(body),
    "/api/faults": inject,
    "/api/claim": (body) => sendClaimToAgents(fetchJson, sources.agents, body),
    "/api/claim/faults": (body) => inject(body, { leaseMs: claimLeaseMs }),
    ...Object.fromEntries([...processActions, "cut", "heal"].map((action) => [`/api/${action}`, act(action)])),
  };
}

/** Rejects a body that would end all faults although its author meant only some. */
function checkHeal(body: unknown): void {
  const { target, from } = readMembers(body, ["id", "target", "from"]);
  if (from !== undefined && target === undefined) throw new ControlError(400, '"from" needs "target".');
}
