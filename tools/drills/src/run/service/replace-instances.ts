// Replaces instances during the outage of a step with `replace`. The outage has no fixed length: it lasts until each
// new process has met it, so a slow start neither escapes the fault nor is taken for an inability to start.
import type { Clock } from "@azimuth/foundation/clock.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import type { Deployment } from "@azimuth/zonal-service/deployment.ts";
import type { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import type { InstanceStatus } from "@azimuth/zonal-service/instances/fleet.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { calleesOf, programOf, programsOf } from "@azimuth/zonal-service/programs.ts";
import { restartMsOf, type ServiceSpec } from "@azimuth/zonal-service/spec.ts";
import type { Need, Replacement } from "../../evidence/replacement.ts";
import { firstUseOf } from "../../measure/judge-starts.ts";
import { isFailedCall } from "../../measure/users/instance-activity.ts";
import { failedStartsMin, needMsMax, silentStartFactor, silentStartMsMin } from "../../spec/thresholds.ts";
import { findNeed } from "./find-need.ts";

export interface ReplaceContext {
  readonly clock: Clock;
  readonly service: ServiceSpec;
  readonly deployment: Pick<Deployment, "inject" | "statuses">;
  readonly evidence: ServiceEvidence;
  readonly ending: Ending;
  /** Reports progress. */
  report(message: string): void;
}

interface ReplaceRequest extends Pick<Replacement, "dependency"> {
  /** How long the outage goes on after a new process has met it. */
  readonly forMs: number;
}

const pollMs = 200;
/** It covers the wait for an instance's last requests, and the default time for its exit. */
const stopReserveMs = 60_000;

/** Replaces one instance of each program that uses what is down. Resolves when the outage may end. */
export async function replaceInstances(
  context: ReplaceContext,
  request: ReplaceRequest,
): Promise<readonly Replacement[]> {
  const all = await Promise.all(
    instancesByProgram(context)
      .filter(([program]) => isClient(context, program, request.dependency))
      .map(([, names]) => replaceOne(context, names, request)),
  );
  return all.map((each) => ({ ...each, ended: context.evidence.now() }));
}

/** Returns a bound on the time that `replaceInstances` adds to a fault. */
export function replaceMsMax(service: ServiceSpec): number {
  return (
    needMsMax +
    stopReserveMs +
    Math.max(...programsOf(service).map((each) => restartMsOf(each) + (each.stopGraceMs ?? 0)))
  );
}

/** Waits for each instance that is the only one of its program, so that its start does not count as recovery time. */
export async function untilServing(context: ReplaceContext, replacements: readonly Replacement[]): Promise<void> {
  for (const [program, [name = "", other]] of instancesByProgram(context)) {
    if (other !== undefined || replacements.every(({ instance }) => instance !== name)) continue;
    await until(context, restartMsOf(program), () => statusOf(context, name).isReady);
  }
}

function instancesByProgram({ service, deployment }: ReplaceContext) {
  return [
    ...Map.groupBy(
      deployment.statuses().map(({ name }) => name),
      (name) => programOf(service, name),
    ),
  ];
}

/** Containers declare no calls, so the recorded ones count too. */
function isClient({ service, evidence }: ReplaceContext, program: ServiceSpec, dependency?: string): boolean {
  if (program.protocol === "tcp" || program.isDirect === true) return false;
  if (dependency === undefined || calleesOf(service, program).some(({ name }) => name === dependency)) return true;
  const isOwn = (instance: string): boolean => programOf(service, instance) === program;
  return (
    evidence.serviceCalls.some(({ name, caller }) => name === dependency && isOwn(caller)) ||
    evidence.periods.some(
      ({ instance, state, peer = "" }) =>
        state === "connected" && serviceNameOf(peer) === dependency && isOwn(instance),
    )
  );
}

/** `names` are the instances of one program. */
async function replaceOne(
  context: ReplaceContext,
  names: readonly string[],
  { dependency, forMs }: ReplaceRequest,
): Promise<Omit<Replacement, "ended">> {
  const { service, deployment, evidence, ending } = context;
  const [instance = ""] = names;
  const program = programOf(service, instance);
  const { protocol, balancer } = program;
  const outage = { instance, dependency, since: evidence.now(), stoppedAt: Infinity };
  // No request shows what a worker needs, and the successor of a leader may be a standby.
  const mayWait =
    protocol === "none" ||
    evidence.periods.some(
      (each) =>
        names.includes(each.instance) &&
        each.state === "unhealthy" &&
        each.ended === Infinity &&
        each.lastDetail !== null,
    );
  const need = (): Need => (mayWait ? { kind: "needed" } : findNeed(evidence, outage));
  await until(context, needMsMax, () => need().kind !== "unknown");
  // A worker counts as ready before it has done anything, so the starts of others say nothing about its own.
  const ownStartMs = protocol === "none" ? silentStartFactor * firstUseMsOf(context, outage) : 0;
  context.report(`${instance} is replaced.`);
  outage.stoppedAt = evidence.now();
  await deployment.inject({ kind: "stop", target: instance }).end(ending);

  const [began, before] = [evidence.now(), statusOf(context, instance)];
  // The relays show each call to DynamoDB, so its time need not be estimated.
  const silentMs =
    dependency === undefined && !mayWait && evidence.calls.length > 0
      ? Infinity
      : Math.max(ownStartMs, silentStartMsOf(context, program)) + balancer.intervalMs;
  let [outcome, changedAt] = ["waited" as Replacement["outcome"], began];
  await until(context, restartMsOf(program) + forMs, () => {
    const { isReady, crashes } = statusOf(context, instance);
    const exits = crashes - before.crashes;
    // A worker counts as ready before it has done anything.
    const next =
      isReady && protocol !== "none"
        ? "ready"
        : exits > 0
          ? "exited"
          : hasTried(evidence, { instance, dependency, began })
            ? "tried"
            : "waited";
    if (next !== outcome) [outcome, changedAt] = [next, evidence.now()];
    const kind = outcome === "ready" ? undefined : need().kind;
    if (kind === "optional") return exits >= failedStartsMin;
    if (kind === "unknown" && evidence.now() - began < needMsMax) return false;
    return outcome === "exited" || evidence.now() - changedAt >= forMs + (outcome === "waited" ? silentMs : 0);
  });
  return { instance, dependency, began, outcome, need: ending.isOver ? { kind: "unknown" } : need() };
}

/** Returns how long the running process took until it first used what is down, or Infinity if that was not seen. */
function firstUseMsOf(context: ReplaceContext, outage: Pick<Replacement, "instance" | "dependency">): number {
  const { evidence } = context;
  const startedAt = evidence.now() - statusOf(context, outage.instance).uptimeMs;
  const ms = (firstUseOf(evidence, outage) ?? Infinity) - startedAt;
  return ms < 0 ? Infinity : ms;
}

/** Returns the time within which a new process makes its first call, estimated from the starts of HTTP services. */
function silentStartMsOf({ service, deployment }: ReplaceContext, program: ServiceSpec): number {
  const measured = deployment
    .statuses()
    .filter(({ name }) => programOf(service, name).protocol === undefined)
    .flatMap(({ startMs }) => startMs ?? []);
  return measured.length === 0
    ? program.startupMs
    : Math.max(silentStartMsMin, silentStartFactor * Math.max(...measured));
}

/** A connection that is refused leaves no record. */
function hasTried(
  { calls, serviceCalls }: ServiceEvidence,
  { instance, dependency, began }: Pick<Replacement, "instance" | "dependency" | "began">,
): boolean {
  return (
    (dependency === undefined &&
      calls.some((call) => call.instance === instance && call.began >= began && isFailedCall(call))) ||
    serviceCalls.some((call) => call.caller === instance && call.began >= began && call.failure !== null)
  );
}

function statusOf({ deployment }: ReplaceContext, instance: string): InstanceStatus {
  return deployment.statuses().find(({ name }) => name === instance) as InstanceStatus;
}

async function until({ clock, ending }: ReplaceContext, msMax: number, isDone: () => boolean): Promise<void> {
  const giveUpAt = clock.now() + msMax;
  while (!isDone() && clock.now() < giveUpAt && !ending.isOver) await sleep(clock, pollMs, ending);
}
