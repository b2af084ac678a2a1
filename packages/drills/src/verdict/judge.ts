// Makes the verdict of a drill from its traffic: what the application saw, what it probably got wrong, what the
// database owed, and what was claimed.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { ApplicationResult } from "../application.ts";
import type { Drill } from "../drill.ts";
import type { DrillDeps } from "../drill-deps.ts";
import type { TimedEvent } from "../drill-events.ts";
import type { DrillVerdict, InjectedFault } from "../drill-verdict.ts";
import type { LoggedFault } from "../fault-log.ts";
import type { LoadAudit } from "../load/load.ts";
import { ServiceClient } from "../load/service-client.ts";
import { detectFindings } from "../findings/detect-findings.ts";
import { isIgnored } from "../findings/group-findings.ts";
import { judgeGuarantees } from "../guarantees/judge-guarantees.ts";
import { chaptersOf } from "../traffic/chapters.ts";
import { readTraffic, type Traffic } from "../traffic/traffic.ts";
import type { TrafficReader } from "../traffic-reader.ts";
import { callsOf, type Call } from "./calls.ts";
import { judgeAssertion, judged, judgeExit, type Evidence, type JudgedAssertion } from "./assertions.ts";
import { countTouched } from "./fault-effects.ts";
import { describeTables, judgeName, readWrittenItems } from "./look-at-data.ts";
import { describeMoments } from "./moments.ts";
import { durationText } from "../file/duration.ts";
import { describeOverload } from "./too-busy.ts";
import type { DrillTimes } from "./drill-times.ts";
import { describeSight } from "./what-it-saw.ts";

export interface Trial {
  readonly drill: Drill;
  readonly traffic: TrafficReader;
  readonly seed: number;
  readonly faults: readonly LoggedFault[];
  readonly application: ApplicationResult | null;
  /** A test or a person decides how long the faults last. */
  readonly isOpenEnded: boolean;
  readonly events: readonly TimedEvent[];
  readonly remarks: readonly string[];
  readonly times: DrillTimes;
  /** Why there can be no verdict. */
  readonly why: string | undefined;
  readonly audit: LoadAudit | undefined;
}

/** How long the judge asks for what it needs to know. */
const lookingMsMax = 30_000;
/** A call that began earlier than this before the end has been waiting, and still counts. */
const cutOffMs = 1_000;

export async function judge(deps: DrillDeps, trial: Trial): Promise<DrillVerdict> {
  const { drill, traffic, events, application, seed } = trial;
  // Somebody may break things by hand long after the steady time.
  const faultsBegan = trial.faults[0]?.began ?? trial.times.faultsBegan;
  const times = { ...trial.times, faultsBegan };
  await traffic.readToEnd();
  const records = [...traffic.requests];
  // When the drill stops the application, a call that is under way loses its client. That is no failure.
  const isCutOff = ({ began, attempts }: Call): boolean => application?.exitedAt === null &&
    began > times.ended - cutOffMs && attempts.every(({ status, disturbance }) => status === 0 && disturbance === null);
  const calls = callsOf(records).filter((call) => call.began >= times.began && !isCutOff(call));
  const hasFinished = application?.code === 0 && application.exitedAt !== null &&
    (drill.mayExit === true || application.exitedAt < faultsBegan);
  const expectsTraffic = trial.faults.length > 0 && !hasFinished && (!trial.isOpenEnded || drill.steadyMs > 0);
  const sight = describeSight(calls, times, traffic.unserved, expectsTraffic);
  const unjudged = trial.why ?? nothingToJudge(traffic, sight.calls);
  const { mistakes, warnings, debts, claims, touched, remarks } = unjudged === undefined
    ? await examine(deps, trial, { records, calls, sight, times }) : unexamined;
  const faults = trial.faults.map(({ fault, processes, began, ended }, at): InjectedFault =>
    ({ fault, processes, began, ended, touched: touched[at] ?? null }));
  const hasFailedAssertion = claims.some(({ result }) => result === "failed");
  const hasFailed = hasFailedAssertion || debts.some(({ verdict }) => verdict === "broken");
  const why = unjudged ?? (hasFailed ? undefined : untestedText(faults, claims));
  // A broken promise of the database is one on any machine.
  const overload = hasFailedAssertion ? describeOverload(calls, faultsBegan) : undefined;
  return {
    version: 1, drill, seed, outcome: why !== undefined ? "none" : hasFailed ? "failed" : "passed", why: why ?? null,
    times, faults, sight, mistakes, warnings, debts, claims, application, events,
    moments: describeMoments(calls, times),
    remarks: [...trial.remarks, ...limitsOf(traffic), ...remarks, ...(overload === undefined ? [] : [overload])],
  };
}

interface Examination extends Pick<DrillVerdict, "mistakes" | "warnings" | "debts" | "claims" | "remarks"> {
  /** For each fault, how many requests it touched. */
  readonly touched: readonly number[];
}

const unexamined: Examination = { mistakes: [], warnings: [], debts: [], claims: [], touched: [], remarks: [] };

async function examine(
  deps: DrillDeps, { drill, traffic, faults, audit, application }: Trial,
  { records, ...seen }: Pick<Evidence, "calls" | "sight" | "times"> & { readonly records: readonly RequestRecord[] },
): Promise<Examination> {
  const client = new ServiceClient(deps, deps.service, judgeName);
  const until = deps.clock.now() + lookingMsMax;
  const { found: tables, gaps: undescribed } = await describeTables(client, records, until);
  const watched = chaptersOf(records, traffic.gaps).map((chapter) => readTraffic(chapter, tables, seen.times.ended));
  const all = detectFindings(...watched);
  const findings = all.filter((finding) => !isIgnored(finding, drill.ignore ?? []));
  const { gaps: unread } = await readWrittenItems(client, records, tables, until);
  await traffic.read();
  const chapters = chaptersOf(traffic.requests, traffic.gaps).map((chapter) => readTraffic(chapter, tables));
  const evidence: Evidence = {
    ...seen, hasFaults: faults.length > 0,
    mistakes: findings.filter(({ level }) => level === "error"),
    warnings: findings.filter(({ level }) => level === "warning"),
    analysed: watched.flatMap(({ requests }) => requests)
      .filter(({ parts, range }) => parts.length > 0 || range !== undefined).length,
  };
  const claims = application === null ? [] : [judgeExit(application, drill.mayExit === true, seen.times)];
  for (const claim of drill.claims) claims.push(await judgeAssertion(claim, evidence, client, deps.runCommand));
  if (audit !== undefined) {
    claims.push(judged(`the books of the load ${drill.load?.name} are right`, audit.holds, audit.sentence));
  }
  const ignored = all.length - findings.length;
  return {
    mistakes: evidence.mistakes, warnings: evidence.warnings, claims,
    debts: judgeGuarantees(chapters, traffic.clockErrorMs),
    touched: faults.map((fault) => countTouched(fault, { requests: records, tables })),
    remarks: [
      ...undescribed, ...unread, ...describeBlindness(chapters),
      ...(ignored === 0 ? [] : [`The drill's rules ignored ${ignored} ${ignored === 1 ? "finding" : "findings"}.`]),
    ],
  };
}

function untestedText(faults: readonly InjectedFault[], claims: readonly JudgedAssertion[]): string | undefined {
  const untested = [
    ...faults.filter(({ touched }) => touched === 0).map(({ fault }) => `the fault "${fault}" touched no request`),
    ...claims.filter(({ result }) => result === "untested").map(({ claim, found }) => `"${claim}" (${found})`),
  ];
  return untested.length === 0 ? undefined : `Untested: ${untested.join("; ")}.`;
}

function nothingToJudge({ hasAnswered, requests }: TrafficReader, calls: number): string | undefined {
  if (!hasAnswered) return "No router told what requests passed.";
  if (calls > 0) {
    return requests.some(({ input }) => input !== undefined) ? undefined : "The routers kept no whole requests.";
  }
  return "No request came in all the time: let your application run, or give the drill a load.";
}

function describeBlindness(chapters: readonly Traffic[]): readonly string[] {
  const blind = [...new Set(chapters.flatMap(({ blindTables }) => [...blindTables]))];
  return blind.length === 0 ? [] : [
    `Not everything that changed ${blind.join(" and ")} is known, so whether the database kept its promises ` +
      "there was not judged.",
  ];
}

function limitsOf({ missed, isOutlined, silent, unserved, gaps }: TrafficReader): readonly string[] {
  const lost = `${missed} requests were too many to be noted, so the verdict is about the others.`;
  const short = "There was too much traffic to keep all documents, so some requests were judged by their outlines.";
  const mute = `${silent.join(" and ")} did not answer in the end, so the last requests that passed there are missing.`;
  const apart = "A router was started anew, or had too much to note. What passed just before is in no record, so the " +
    "times before and after were judged each by itself.";
  const unservedMs = unserved.reduce((sum, { began, ended }) => sum + ended - began, 0);
  const alone = `No router ran for ${durationText(unservedMs)}: what your application sent then reached nobody, ` +
    "and is not among these calls.";
  return [
    ...(unserved.length > 0 ? [alone] : []), ...(missed > 0 ? [lost] : []), ...(isOutlined ? [short] : []),
    ...(silent.length > 0 ? [mute] : []), ...(gaps.length > 0 ? [apart] : []),
  ];
}
