// Finds what someone else has done to a drill: ended one of its faults early, injected another, or written to its
// tables. The run is then not the experiment that the drill describes, so it can neither pass nor fail.
import { durationText } from "@azimuth/harness/duration.ts";
import { consoleAgent, controlAgent, type RequestRecord } from "@azimuth/operator/request-record.ts";
import { requestKindOf } from "@azimuth/runs/record/recorded-request.ts";
import type { History } from "../evidence/history.ts";
import { interruptionText } from "../evidence/logged-fault.ts";
import { isOfApplication } from "../evidence/traffic/calls.ts";
import { describeForgottenFaults } from "../measure/outside-faults.ts";
import { describeStepFault } from "../spec/drill.ts";

/** Adds any interference to the reasons why the drill has no verdict. */
export function withInterference(history: History): History {
  const found = findEarlyEnd(history) ?? findUnplannedFault(history) ?? findForeignWrite(history);
  if (found === undefined || history.isStopped) return history;
  // After interference, a steady state that has failed says nothing about the machine or the application.
  const other = history.limitedBy === undefined ? history.why : undefined;
  return { ...history, why: other === undefined ? found : `${found} ${other}`, limitedBy: undefined };
}

function findEarlyEnd({ faults }: History): string | undefined {
  for (const { spec, began, interruption } of faults) {
    if (interruption === undefined) continue;
    return `The fault "${describeStepFault(spec)}" ended early: ${interruptionText[interruption.cause]} after ` +
      `${durationText(Math.max(0, interruption.at - began))}.`;
  }
  return describeForgottenFaults(faults.filter(({ isByHand }) => !isByHand))[0];
}

function findUnplannedFault({ faults, times }: History): string | undefined {
  const found = faults.find(({ isUnplanned, began, until }) =>
    isUnplanned && until > times.began && began < times.ended);
  return found && `Someone else injected a fault that is not part of the drill: ${found.fault}.`;
}

/**
 * A built-in load is the only writer of its tables. An application may have any number of clients, so only Azimuth's
 * own tools are known not to belong to it.
 */
function findForeignWrite({ drill: { load }, scope, faults, log, readBack }: History): string | undefined {
  // Only an observation has no scope, and its test may reset the tables.
  if (scope === undefined) return undefined;
  const isOwn = ({ client }: RequestRecord): boolean => (load !== undefined && load.script === undefined
    ? client.includes("azimuth-drill ") : toolOf(client) === undefined);
  const own = new Set(log.requests.filter((each) => isOwn(each) && isOfApplication(each))
    .flatMap(({ tables }) => tables));
  const commands = faults.filter(({ spec }) => spec.kind === "command");
  for (const request of [...log.requests, ...readBack?.log.requests ?? []]) {
    const table = isOwn(request) ? undefined : request.tables.find((name) => own.has(name));
    if (table === undefined || !mayHaveWritten(request)) continue;
    if (commands.some(({ began, ended }) => request.ended >= began && request.began <= ended)) continue;
    return `Someone else changed the drill's table ${table}: ${toolOf(request.client) ?? "another client"} sent ` +
      `${request.operation}.`;
  }
  return undefined;
}

function toolOf(client: string): string | undefined {
  if (client.endsWith(consoleAgent)) return "the console";
  return client.endsWith(controlAgent) ? "a reset or the restore of a snapshot" : undefined;
}

function mayHaveWritten({ operation, input = "", status }: RequestRecord): boolean {
  const isRejected = status >= 400 && status < 500;
  return !isRejected && (operation === "DeleteTable" || requestKindOf(operation, () => input) === "write");
}
