// The rules for an instance that has started during an outage, and for the clients of a dependency that has restarted.
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { replacementsOf } from "../starts/judge-starts.ts";
import type { Replacement } from "../starts/replacement.ts";
import { exampleOf } from "../users/describe-causes.ts";
import type { DiagnosedSymptom } from "./diagnose-data.ts";
import { callerOf, isMost, type ProblemEvidence } from "./problem-evidence.ts";
import type { Diagnosis } from "./problem-kinds.ts";

/** The other rules give these kinds to a default that was kept, and to data that is missing. */
const unexplainedResponses: readonly Diagnosis["kind"][] = ["volatile-data", "changed-response", "hidden-error"];
const unexplainedLosses: readonly Diagnosis["kind"][] = ["volatile-data", "unfinished-work", "lost-request"];

export function diagnoseBlockedStart(evidence: ProblemEvidence, replacement: Replacement): Diagnosis {
  const { dependency = "DynamoDB" } = replacement;
  return {
    ...ofStart(evidence, replacement), kind: "blocked-start",
    fix: `Listen and pass the health check without waiting for ${dependency}. Connect in the background, catch the ` +
      "errors of the first connection and the first calls, and keep trying. If a route that the traffic lacks needs " +
      `${dependency}, add that route. If the start loads essential data from it, accept the problem.`,
  };
}

/** Applies to a failed recovery, if only a replaced instance is absent or keeps responding with errors. */
export function diagnoseBrokenStart(evidence: ProblemEvidence, bad: readonly UserRequest[]): Diagnosis | undefined {
  const { users: { absent = [], recoveryMs }, record: { serviceCalls = [] }, context: { times } } = evidence;
  const replacements = replacementsOf(evidence);
  const gone = replacements.filter(({ instance }) => absent.includes(instance));
  if (gone[0] !== undefined && gone.length === absent.length) {
    return brokenStart(evidence, gone[0], "was not healthy after its return");
  }
  const since = bad[0]?.began ?? times.faultsEnded;
  const failedCalls = serviceCalls.filter(({ failure, began }) => failure !== null && began >= since);
  for (const failed of recoveryMs === null ? [failedCalls, bad.filter(({ failure }) => failure !== null)] : []) {
    const broken = replacements.find(({ instance }) => isMost(failed, (each) => each.instance === instance));
    if (broken === undefined) continue;
    return brokenStart(evidence, broken, `passed its health check but kept failing: ${exampleOf(failed)}`);
  }
  return undefined;
}

/** Applies after a restart to lasting errors that no lost connection explains. */
export function diagnoseLostState(evidence: ProblemEvidence, bad: readonly UserRequest[]): Diagnosis | undefined {
  const dependency = restartedDependencyOf(evidence);
  if (dependency === undefined) return undefined;
  const { service } = callerOf(evidence, dependency);
  return {
    kind: "lost-state", dependency, subject: [service, dependency],
    places: [{ service, operation: `calls to ${dependency}` }],
    detail: `${dependency} accepted connections again, but ${exampleOf(bad)}.`,
    fix: `${dependency} has lost what it kept only in memory. Create it again after each reconnection, or when a ` +
      "call finds it missing: scripts, consumer groups, queues, prepared statements and preloaded keys. " +
      `If ${dependency} stores that durably in production, configure it so in the drill too.`,
  };
}

/** Returns the diagnosis of wrong or missing data, with what a start or a restart adds to it. */
export function refineSymptom(evidence: ProblemEvidence, { symptom, diagnosis }: DiagnosedSymptom): Diagnosis {
  const dependency = restartedDependencyOf(evidence);
  if (dependency !== undefined && unexplainedLosses.includes(diagnosis.kind)) {
    return {
      ...diagnosis, fix: `${diagnosis.fix} ${dependency} has restarted without what it kept only in memory. If it ` +
        "held this data or work, let it write to disk before it responds (in Redis, `--appendonly yes " +
        "--appendfsync always`), or keep a record in DynamoDB from which it can be restored.",
    };
  }
  if (symptom.type !== "wrong" || !unexplainedResponses.includes(diagnosis.kind)) return diagnosis;
  const requests = symptom.examples.flatMap(({ attempts }) => attempts.slice(-1));
  const broken = replacementsOf(evidence).find(({ instance, began, ended }) =>
    requests.every((each) => each.instance === instance && each.began >= began) &&
    requests.some((each) => each.began > ended));
  return broken === undefined ? diagnosis : brokenStart(evidence, broken, "passed its health check");
}

function brokenStart(evidence: ProblemEvidence, replacement: Replacement, symptom: string): Diagnosis {
  const { instance, dependency = "DynamoDB" } = replacement;
  return {
    ...ofStart(evidence, replacement), kind: "broken-start",
    detail: `${instance} started while ${dependency} was down, and ${symptom}.`,
    fix: `The process tries its first call to ${dependency} only once, and keeps the error or a default. Keep only ` +
      "a result that has succeeded (a stored promise keeps its rejection), and try again at the next request or " +
      "in a loop. Otherwise let the process exit, so that it is replaced.",
  };
}

function ofStart(
  { record, context: { calls } }: ProblemEvidence, { instance, dependency, began }: Replacement,
): Omit<Diagnosis, "kind" | "fix"> {
  const service = serviceNameOf(instance);
  const first = dependency !== undefined ? undefined
    : calls.all.find((call) => call.instance === instance && call.began >= began && call.hasFailed);
  return {
    dependency, subject: [service, dependency], output: record.instances.find(({ name }) => name === instance)?.output,
    places: [first ? calls.placeOf(first) : { service, operation: `calls to ${dependency ?? "DynamoDB"}` }],
  };
}

function restartedDependencyOf({ faults }: ProblemEvidence): string | undefined {
  return serviceNameOf(faults.find(({ spec }) => spec.kind === "reboot")?.instances?.[0] ?? "");
}
