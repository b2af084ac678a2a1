// The sentences about a service's users that the text, HTML and JUnit reports and the console share.
import { durationText } from "@azimuth/foundation/text/durations.ts";
import { listText } from "@azimuth/foundation/text/words.ts";
import { serviceNameOf } from "@azimuth/zonal-service/instances/placement.ts";
import { allRequestsOf, isGenerated, isReadingRequest } from "@azimuth/zonal-service/spec.ts";
import type { DrillVerdict } from "../../judge/drill-verdict.ts";
import { describeUnlimitedCrashes } from "../../judge/open-checks.ts";
import { countLosses, type Losses } from "../../measure/routes/count-losses.ts";
import type { RouteFinding, ShownOperation } from "../../measure/routes/route-finding.ts";
import type {
  FailureGroup,
  RouteUsers,
  UserCounts,
  UsersSummary,
  ZoneUsers,
} from "../../measure/users/users-summary.ts";
import { hasVerification } from "../../spec/service-drill.ts";
import { assumptionText, failoverText, sharedCpuText, sparedText } from "./assumptions.ts";

/** One line of the summary, such as ["Users", "912 requests, none failed"]. */
export interface SummaryLine {
  readonly label: string;
  readonly text: string;
  readonly tone: "good" | "bad" | "open" | "quiet";
}

const labelByType: Readonly<Record<RouteFinding["type"], string>> = {
  wrong: "Wrong",
  lost: "Lost",
  duplicated: "Duplicated",
  changed: "Changed",
  "never completed": "Incomplete",
  stale: "Stale",
};

const causesShown = 3;
const findingsShown = 6;
const uncheckedShown = 4;

export function summaryLines(verdict: DrillVerdict): readonly SummaryLine[] {
  const { users, outcome } = verdict;
  if (users === undefined || users.requests === 0) return [];
  const tone = users.failed === 0 ? "good" : outcome === "failed" ? "bad" : "quiet";
  return [
    { label: "Users", text: usersText(verdict, users), tone },
    ...lostLines(verdict, users),
    ...shownFindings(users).map(findingLine),
    ...exitLines(users),
    ...users.causes
      .slice(0, causesShown)
      .map((group): SummaryLine => ({ label: "Cause", text: `${sizeText(group)}: ${group.message}`, tone: "quiet" })),
    ...otherCausesLines(users),
    ...[...describeUnlimitedCrashes(verdict), ...warningTexts(users)].map((text): SummaryLine => ({
      label: "Warning",
      text,
      tone: "open",
    })),
    ...uncheckedLines(users),
    // Without a failure, these are the reasons for the lack of a verdict.
    ...(outcome === "failed" ? undecidedLines(users) : []),
    ...limitLines(verdict),
  ];
}

/** Returns the weaknesses of the instances that fail no assertion. */
export function warningTexts(users: UsersSummary | undefined): readonly string[] {
  const { dropped = 0, refusedAtStop = 0 } = users ?? {};
  const refusals =
    refusedAtStop === 0
      ? []
      : [
          `Instances refused ${refusedAtStop === 1 ? "a request" : `${refusedAtStop} requests`} after SIGTERM, ` +
            "because Kubernetes deregisters a pod only while it stops. Keep serving for five seconds after the " +
            "signal, or give the pod a `preStop` hook that sleeps, which a drill does not run.",
        ];
  return [
    ...deadConnectionTexts(users),
    ...refusals,
    ...(dropped === 0
      ? []
      : [
          `An instance that was asked to exit dropped ${dropped === 1 ? "a request" : `${dropped} requests`} in ` +
            "progress. On SIGTERM, stop accepting connections and finish the open requests. In Kubernetes, first " +
            "keep serving for five seconds.",
        ]),
  ];
}

/** A pool with spare connections hides a dead one from users, until further failovers have used them up. */
function deadConnectionTexts(users: UsersSummary | undefined): readonly string[] {
  const isCause = users?.causes.some(({ cause }) => cause === "dead connection") && users.recoveryMs === null;
  const awaited = users?.awaited?.filter(({ wasReset }) => wasReset || !isCause) ?? [];
  return awaited.map(({ dependency, clients, wasReset }) =>
    wasReset
      ? `${listText(clients)} had not reconnected to ${dependency} when the drill ended. Such a worker has stalled, ` +
        "unless it connects only on demand."
      : `${listText(clients)} still waited on a dead connection to ${dependency} when the drill ended. Without a ` +
        "timeout, a worker stalls, and each failover takes another connection from a pool.",
  );
}

/** The exit of a backend may fail no request, and so be in no cause. */
function exitLines({ states }: UsersSummary): readonly SummaryLine[] {
  const exits = states.filter(({ instance, state }) => state === "crashed" && serviceNameOf(instance) !== undefined);
  return [...Map.groupBy(exits, ({ instance }) => serviceNameOf(instance))].map(([name, own]) => {
    const zones = [...new Set(own.map(({ instance }) => instance.split("@")[1] ?? ""))].sort();
    return { label: "Exited", text: `${name} ${own[0]?.detail} in ${listText(zones)}.`, tone: "bad" };
  });
}

/** `drill all` states these once for all its scenarios. */
function limitLines(verdict: DrillVerdict): readonly SummaryLine[] {
  if (verdict.outcome !== "passed" || verdict.drill.isScenario) return [];
  const assumed =
    [assumptionText(verdict), sharedCpuText([verdict]), failoverText([verdict])].filter(Boolean).join(" ") || undefined;
  return (
    [
      ["Assumed", assumed],
      ["Spared", sparedText(verdict)],
    ] as const
  ).flatMap(([label, text]) => (text === undefined ? [] : { label, text, tone: "open" }));
}

/** The findings come before the warnings. The line of the verification has the requests that it found lost. */
function shownFindings(users: UsersSummary): readonly RouteFinding[] {
  const isCovered = lossesOf(users).lost <= (users.verification?.lost ?? 0);
  const rankOf = (finding: RouteFinding): number => Number(finding.level === "error") + Number(isLoss(finding));
  return users.findings
    .filter((finding) => !isLoss(finding) || !isCovered)
    .toSorted((one, other) => rankOf(other) - rankOf(one))
    .slice(0, findingsShown);
}

function findingLine(finding: RouteFinding): SummaryLine {
  const isError = finding.level === "error";
  return {
    label: isError ? labelByType[finding.type] : "Warning",
    text: finding.message,
    tone: isError ? "bad" : "open",
  };
}

/** Says what the comparison with the steady state has left out. */
function uncheckedLines({ checks }: UsersSummary): readonly SummaryLine[] {
  const texts = checks
    .filter(({ unchecked }) => unchecked.length > 0)
    .map(
      ({ route, subject, checked, unchecked }) =>
        `${checked === 0 ? "The" : "Some"} ${subject} of ${route} were not checked: ${unchecked.join("; ")}.`,
    );
  const more = texts.length - uncheckedShown;
  return [...texts.slice(0, uncheckedShown), ...(more > 0 ? [`The JSON report lists ${more} more.`] : [])].map(
    (text) => ({ label: "Unchecked", text, tone: "open" }),
  );
}

function undecidedLines({ checks }: UsersSummary): readonly SummaryLine[] {
  return checks
    .flatMap(({ undecided = [] }) => undecided)
    .slice(0, uncheckedShown)
    .map(({ reason }) => ({ label: "Unchecked", text: `${reason}.`, tone: "open" }));
}

/** For example "201: 580, 503: 4, none: 12". */
export function statusesText({ statuses = {} }: RouteUsers): string {
  return Object.entries(statuses)
    .sort((one, other) => other[1] - one[1])
    .map(([status, count]) => `${status === "0" ? "none" : status}: ${count}`)
    .join(", ");
}

/** Accounts for the requests of the groups that the summary leaves out, so that its causes add up. */
function otherCausesLines({ failed, causes }: UsersSummary): readonly SummaryLine[] {
  const total = (groups: readonly FailureGroup[], member: "failed" | "slow"): number =>
    groups.reduce((sum, group) => sum + group[member], 0);
  const others = causes.slice(causesShown);
  if (others.length === 0) return [];
  const shown = total(causes.slice(0, causesShown), "failed");
  const size = sizeText({ failed: failed - shown, slow: total(others, "slow") });
  const names = listText([...new Set(others.map(({ cause }) => `"${cause}"`))]);
  const listed = total(causes, "failed") < failed ? `the ${causes.length} largest groups` : "every group";
  const text = `${size}: The other causes include ${names}. The HTML report describes ${listed}.`;
  return [{ label: "Cause", text, tone: "quiet" }];
}

function usersText({ drill, faults, outcome }: DrillVerdict, users: UsersSummary): string {
  const { requests, failed, before, during, after, recoveryMs } = users;
  const phases = (
    [
      [before, "before"],
      [during, "during"],
      [after, "after"],
    ] as const
  ).filter(([own]) => own.failed > 0);
  const noun = faults.length === 1 ? "fault" : "faults";
  const when =
    faults.length === 0 || failed === 0
      ? ""
      : phases.length === 1
        ? `, all ${phases[0]?.[1]} the ${noun}`
        : `: ${phases.map(([own, name]) => `${own.failed} ${name}`).join(", ")} the ${noun}`;
  const recovery =
    faults.length === 0 || after.requests === 0
      ? ""
      : recoveryMs === null
        ? " Users had not recovered when the drill ended."
        : recoveryMs === 0
          ? ""
          : ` Users recovered ${durationText(recoveryMs)} after the last fault.`;
  const isLimited = drill.assertions.some(({ kind }) => kind === "userErrors" || kind === "userOutage");
  const limit =
    outcome !== "passed" || during.failed === 0 || isLimited ? "" : " No assertion limits the failures during a fault.";
  return `${requests} requests, ${failed === 0 ? "none" : failed} failed${when}.${recovery}${limit}`;
}

function lostLines({ drill }: DrillVerdict, users: UsersSummary): readonly SummaryLine[] {
  const { verification, byRequest } = users;
  const { acknowledged: traced, lost, undecided } = lossesOf(users);
  // The findings have the lines of those that the items show.
  if (!verification?.lost && lost > 0) return [];
  const doubt = undecided === 0 ? "" : ` ${undecided} ${undecided === 1 ? "lacks" : "lack"} an item, and may be lost.`;
  const redirected = byRequest.reduce((sum, { statuses }) => sum + (statuses[307] ?? 0) + (statuses[308] ?? 0), 0);
  const redirects = redirected === 0 ? "" : ` ${redirected} got a 307 or 308, which acknowledges nothing.`;
  if (verification === null) {
    const count = undecided > 0 ? "None for certain," : "None";
    const text = `${count} of ${traced} acknowledged requests whose items were traced.${doubt}${redirects}`;
    if (traced > 0) return [{ label: "Lost", text, tone: undecided > 0 ? "open" : "good" }];
    if (undecided > 0) return [{ label: "Lost", text: `Not decided.${doubt}${redirects}`, tone: "open" }];
    const requests = drill.traffic && isGenerated(drill.traffic) ? allRequestsOf(drill.traffic) : undefined;
    const reason = requests?.every(isReadingRequest)
      ? "the traffic only reads"
      : `no item was traced${requests === undefined ? "" : ", and no request has `verify`"}`;
    return hasVerification(drill)
      ? []
      : [{ label: "Lost", text: `Not checked, because ${reason}.${redirects}`, tone: "open" }];
  }
  const { acknowledged, lost: denied, unverified, message } = verification;
  const open = unverified === 0 ? "" : ` ${unverified} could not be verified.`;
  const text =
    `${denied === 0 ? "None" : denied} of ${acknowledged} acknowledged requests, including the warm-up.` +
    `${open}${doubt}${message ? ` ${message}` : ""}${redirects}`;
  return [{ label: "Lost", text, tone: lost > 0 ? "bad" : unverified + undecided > 0 ? "open" : "good" }];
}

/** The reports of earlier versions lack the totals. */
export function lossesOf(users: UsersSummary): Losses {
  if (users.losses !== undefined) return users.losses;
  const { acknowledged, lost } = countLosses([], users);
  return {
    acknowledged: Math.max(acknowledged, users.verification?.acknowledged ?? 0),
    lost: Math.max(lost, users.verification?.lost ?? 0),
    undecided: 0,
  };
}

function isLoss({ type, level }: RouteFinding): boolean {
  return type === "lost" && level === "error";
}

/** For example "27 failed" or "3 failed, 40 slow". */
export function sizeText({ failed, slow }: Pick<FailureGroup, "failed" | "slow">): string {
  return [...(failed > 0 ? [`${failed} failed`] : []), ...(slow > 0 ? [`${slow} slow`] : [])].join(", ");
}

/** For example "from 5 s to 7.1 s", counted from the start of the steady state. */
export function periodText({ began, ended }: FailureGroup, { times }: DrillVerdict): string {
  const [from, to] = [began, ended].map((time) => durationText(Math.max(100, time - times.began)));
  return from === to ? `at ${from}` : `from ${from} to ${to}`;
}

export const countColumns = ["requests", "failed", "p50", "p99", "max"] as const;
export const zoneColumns = [...countColumns, "outage", "recovery", "DynamoDB attempts", "failed"] as const;

/** Returns a sentence if a zone has recovered later than the users. */
export function zoneRecoveryNotes({ zones, recoveryMs }: UsersSummary): readonly string[] {
  return recoveryMs !== null && zones.some((zone) => (zone.recoveryMs ?? 0) > recoveryMs)
    ? ["A zone can recover later than the users, whom the other zones serve while it is out of rotation."]
    : [];
}

export function phaseRows(users: UsersSummary): readonly (readonly string[])[] {
  return (["before", "during", "after"] as const)
    .filter((phase) => users[phase].requests > 0)
    .map((phase) => [phase, ...countCells(users[phase])]);
}

export function countCells({ requests, failed, medianMs, p99Ms, longestMs }: UserCounts): readonly string[] {
  return [String(requests), String(failed), ...[medianMs, p99Ms, longestMs].map(timeCell)];
}

/** The row of an instance of `services` has its name, because its zone has several. */
export function zoneRow(zone: ZoneUsers): readonly string[] {
  const { name, outage, recoveryMs, attempts, failedAttempts } = zone;
  return [
    serviceNameOf(name) === undefined ? zone.zone : name,
    ...countCells(zone),
    timeCell(outage?.ms ?? null),
    timeCell(recoveryMs),
    String(attempts),
    String(failedAttempts),
  ];
}

function timeCell(ms: number | null): string {
  return ms === null ? "-" : durationText(ms);
}

/** Returns the parts of a request in a finding, each with its title. */
export function operationParts({
  attempts,
  calls,
  items,
  faults,
}: ShownOperation): readonly (readonly [string, readonly string[]])[] {
  return (
    [
      ["responses", attempts],
      ["DynamoDB calls", calls],
      ["items", items],
      ["faults", faults],
    ] as const
  ).filter(([, lines]) => lines.length > 0);
}

/** For example "duplicated: PUT /orders/{id}, in Shipments". */
export function findingTitle({ type, route, table }: RouteFinding): string {
  return `${type}: ${route}${table === null ? "" : `, in ${table}`}`;
}
