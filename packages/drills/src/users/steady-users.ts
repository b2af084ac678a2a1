// Decides whether a service's users are in a state from which a fault can prove anything: the warm-up is over, requests
// succeed, and the machine keeps up.
import { durationText } from "@azimuth/harness/duration.ts";
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import type { MachineLoad } from "@azimuth/zonal-service/machine-load.ts";
import type { Assertion } from "../drill.ts";
import type { NoVerdict } from "../drill-verdict.ts";
import { durationOf } from "../verdict/raised-latency.ts";
import { exampleOf } from "./describe-causes.ts";

export interface SteadyUsers {
  /** The requests of the steady state that have ended. */
  readonly requests: readonly UserRequest[];
  readonly assertions: readonly Assertion[];
  readonly machine: MachineLoad;
  /** Whether the steady state is over. Before that, only a clear failure counts. */
  readonly isComplete: boolean;
}

const failedPercentMax = 5;
const clearFailuresMin = 10;
const stalledPercentMax = 20;
const unsentPercentMax = 1;
const stallMsMax = 1_500;
/** From this share of the CPU time, the instances, the cluster and the generator compete for it. */
export const busyPercentMax = 90;
/** A request that is slower than this may still be the first of its kind. */
const warmMs = 500;

/** Whether each of `instances` has served requests, and the latest ones succeeded quickly or no faster than before. */
export function isWarm(requests: readonly UserRequest[], instanceCount: number): boolean {
  const count = 2 * Math.max(1, instanceCount);
  const latest = requests.slice(-count);
  const firstMs = Math.max(...requests.slice(0, count).map(durationOf));
  return requests.length >= 2 * count && new Set(latest.map(({ instance }) => instance)).size >= instanceCount &&
    latest.every((request) => request.failure === null && durationOf(request) <= Math.max(warmMs, firstMs));
}

export function findSteadyProblem({ requests, assertions, machine, isComplete }: SteadyUsers): NoVerdict | undefined {
  const failed = requests.filter(({ failure }) => failure !== null);
  const stall = isComplete ? describeStalls(machine, requests) : undefined;
  if (stall !== undefined) return { limitedBy: "machine", message: `The machine is overloaded: ${stall}.` };
  const percentMax = Math.min(failedPercentMax,
    ...assertions.map((each) => (each.kind === "userErrors" ? each.percentMax : Infinity)));
  const isFailing = isComplete
    ? failed.length >= Math.min(2, requests.length) && 100 * failed.length > percentMax * requests.length
    : failed.length >= clearFailuresMin && 2 * failed.length >= requests.length;
  const symptom = isFailing ? `${failed.length} of ${requests.length} requests failed. ${exampleOf(failed)}`
    : isComplete ? describeLatency(requests, assertions) : undefined;
  if (symptom === undefined) return undefined;
  // An error that the service itself has sent is not the machine's.
  const isOwn = isFailing && failed.every(({ failure }) => failure === "status" || failure === "missing value");
  const { busyPercent } = machine;
  const end = symptom.replace(/\.?$/, ".");
  if (isOwn || busyPercent === null || busyPercent < busyPercentMax) {
    return { limitedBy: "application", message: `The service is failing before any fault: ${end}` };
  }
  const busy = `its CPUs are ${Math.round(busyPercent)}% busy`;
  return { limitedBy: "machine", message: `The machine is overloaded: ${busy}, and before any fault ${end}` };
}

/** Returns a clause if this process could not send and measure the requests on time. */
export function describeStalls(
  { stalledPercent, longestStallMs }: MachineLoad, requests: readonly UserRequest[],
): string | undefined {
  if (requests.some(({ failure }) => failure === "not sent")) return "it ran out of ports or file descriptors";
  const unsent = describeUnsent(requests);
  if (unsent !== undefined) return unsent;
  if (longestStallMs > stallMsMax) return `the load balancer was stalled for ${durationText(longestStallMs)}`;
  return stalledPercent > stalledPercentMax
    ? `the load balancer was stalled for ${Math.round(stalledPercent)}% of the time` : undefined;
}

/** Returns a clause if many requests timed out before the load balancer had time to accept them. */
export function describeUnsent(requests: readonly UserRequest[]): string | undefined {
  const { length } = requests.filter(({ instance, failure }) => instance === null && failure === "timeout");
  return length >= clearFailuresMin && 100 * length > unsentPercentMax * requests.length
    ? `the load balancer was too busy to accept ${length} of ${requests.length} requests` : undefined;
}

function describeLatency(requests: readonly UserRequest[], assertions: readonly Assertion[]): string | undefined {
  return assertions.filter((each) => each.kind === "userLatency").map(({ percentile, msMax }) => {
    const { length } = requests.filter((request) => request.failure === null && durationOf(request) > msMax);
    const isExceeded = length >= 3 && 100 * length > (100 - percentile) * requests.length;
    return isExceeded ? `${length} of ${requests.length} requests took more than ${durationText(msMax)}` : undefined;
  }).find(Boolean);
}
