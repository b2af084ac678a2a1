// Serves the routes that inject and heal (end) faults. Each notifies the open observations, which record a test's
// traffic and faults, so that their verdicts include even a fault that lasted for a millisecond.
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { actOnProcesses, type ActionOptions } from "@azimuth/operator/act-on-processes.ts";
import { claimLeaseMs, sendClaimToAgents, type Claim } from "@azimuth/operator/agents/claim.ts";
import { canonicalPlace, processesIn } from "@azimuth/operator/regions/fault-targets.ts";
import { failure, relayed, type HttpReply, type Reply } from "@azimuth/operator/http.ts";
import { endFaults, tablesLedIn, type FaultSources, type FaultsReply } from "@azimuth/operator/send-fault.ts";
import { performStop, performStopOnce, type StoppableCluster } from "@azimuth/operator/stops/perform-stop.ts";
import { stoppableCluster } from "@azimuth/operator/stops/stoppable-cluster.ts";
import { namesProgram } from "@azimuth/zonal-service/instances/placement.ts";
import type { Empty } from "../api/route.ts";
import type { Handlers, ResponseOf } from "../api/routes.ts";
import { awaitLeaders } from "./await-cluster.ts";
import { actOnProgram, restartInstancesIn, sendSplitFault, type InstanceFaultDeps } from "./instance-faults.ts";
import type { Observations } from "./observations.ts";

export interface FaultHandlerDeps extends InstanceFaultDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly observations: Observations;
}

interface Targets {
  readonly target: string;
  readonly from?: string | undefined;
}

const holderBytes = 8;

export function faultHandlers(deps: FaultHandlerDeps, sources: FaultSources) {
  const { clock, random, fetchJson, observations } = deps;
  const observed = <Body>(restarted: string | undefined, change: () => Promise<HttpReply<Body>>) =>
    observations.around(async () => {
      const began = clock.wallNow();
      if (restarted !== undefined) await restartInstancesIn(deps, sources, restarted);
      const reply = await change();
      if (reply.status !== 200 || restarted === undefined) return reply;
      const names = processesIn(sources, canonicalPlace(sources, restarted)).map(({ name }) => name);
      for (const each of observations.all) each.noteRestart({ kind: "restart", target: restarted }, names, began);
      return reply;
    });
  const inject = async (given: FaultSpec, lease?: Claim["lease"]): Promise<Reply<FaultsReply>> => {
    const spec = observations.all.at(-1)?.seeded(given) ?? given;
    const tables = tablesLedIn(spec);
    if (tables.length > 0) await awaitLeaders(deps, tables);
    return observed(spec.kind === "restart" ? spec.target : undefined, async () => {
      const began = clock.wallNow();
      const reply = await sendSplitFault(deps, sources, spec, lease);
      if ("error" in reply.body) return reply;
      const { faults, damage = [] } = reply.body;
      const names = damage.map(({ name }) => name);
      const hasEnded = names.length > 0 && faults.length === 0;
      if (hasEnded) for (const each of observations.all) each.noteRestart(spec, names, began);
      return reply;
    });
  };
  const act =
    (action: string, options: Pick<ActionOptions, "keepsPorts" | "only"> = {}) =>
    ({ target, from }: Targets) => {
      const instances = deps.instances().map(({ name }) => name);
      return namesProgram(target, instances)
        ? observed(undefined, () => actOnProgram(deps, sources, { action, target, from }))
        : observed(action === "restart" ? target : undefined, () =>
            actOnProcesses(fetchJson, { ...sources, action, target, from, ...options }),
          );
    };
  const stoppable: StoppableCluster = {
    ...stoppableCluster(deps, sources),
    async act(action, target, { forMs, only } = {}) {
      if (action !== "stop" || forMs === undefined) return act(action, { keepsPorts: true, only })({ target });
      const parsed = parseFault({ kind: action, target, forMs });
      return parsed.kind === "invalid" ? failure(400, parsed.message) : inject(parsed.spec);
    },
  };
  return {
    "POST /api/faults": (spec) => inject(spec),
    "POST /api/start": act("start"),
    "POST /api/stop": act("stop"),
    "POST /api/kill": act("kill"),
    "POST /api/restart": act("restart"),
    "POST /api/pause": act("pause"),
    "POST /api/resume": act("resume"),
    "POST /api/cut": act("cut"),
    "POST /api/heal": ({ id, target, from }) =>
      target === undefined ? observed(undefined, () => endFaults(deps, sources, id)) : act("heal")({ target, from }),
    // Only a caller that names a holder can ask again, or withdraw.
    "POST /api/planned-stop": async ({ holder, ...request }) =>
      relayed<ResponseOf<"POST /api/planned-stop">>(
        await (holder === undefined
          ? performStopOnce(stoppable, { ...request, holder: toHex(random.bytes(holderBytes)) })
          : performStop(stoppable, { ...request, holder })),
      ),
    "POST /api/claim": async (body) => relayed<Empty>(await sendClaimToAgents(fetchJson, sources.agents, body)),
    "POST /api/claim/faults": (spec) => inject(spec, { leaseMs: claimLeaseMs }),
  } satisfies Partial<Handlers>;
}
