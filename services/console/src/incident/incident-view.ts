// A mystery incident as its participants see it. Until its end, the view is the same for every file, before and after
// the fault begins, apart from the hints and from what the clients measure.
import { recentSeconds } from "@azimuth/operator/availability/assess-availability.ts";
import { pendingMs } from "../signals/alert-rules.ts";
import { rateWindowMs } from "../signals/query.ts";
import type { AttemptCounts } from "../traffic-line.ts";
import { causes } from "./causes.ts";
import { affectedSeconds, meanOf } from "./client-impact.ts";
import type { KeptDebrief } from "./debrief-archive.ts";
import { diagnosisText } from "./debrief.ts";
import { actionText } from "./effects/effect-wording.ts";
import type { Action, ClientSecond, Diagnosis, IncidentRecord } from "./incident-record.ts";
import { mitigations, type MitigationName } from "./mitigations.ts";
import { everywhere, processesAt, type Place } from "./places.ts";

export type IncidentView = { readonly state: "none" } | RunningView | EndedView;

export interface EndedView extends KeptDebrief {
  readonly state: "healing" | "ended";
  /** The id of the drill's report, while the console has one. */
  readonly report: string | null;
}

export interface RunningView extends Pick<IncidentRecord, "seed" | "began" | "declarations" | "hints"> {
  readonly state: "running";
  /** The condition of an alert that fired before this time is older than the incident. */
  readonly ownAlertsFrom: number;
  /** A rate or a mean from before this time includes measurements that are older than the incident. */
  readonly ownSignalsFrom: number;
  readonly causes: readonly Choice[];
  readonly mitigations: readonly Choice[];
  readonly answers: readonly (Diagnosis & { readonly text: string })[];
  readonly actions: readonly (Action & { readonly text: string })[];
  /** A sentence on the clients' latest attempts. */
  readonly clients: string;
  /** Whether their latest attempts include failed or slow ones, so that the debrief would find no recovery. */
  readonly areClientsAffected: boolean;
}

export interface Choice {
  readonly name: string;
  readonly label: string;
  /** The number of places that it needs, and those to choose from. */
  readonly placeCount: number;
  readonly places: readonly string[];
  /** The reason why this cluster would refuse it at every place. */
  readonly unmetNeed?: string;
}

/** The clients' first seconds stand for the steady state, because its true end would reveal the fault. */
const steadyMs = 10_000;
const placeCountByScope = { table: 0, processes: 1, nodes: 1, routers: 1, link: 2 } as const;

export function runningView(record: IncidentRecord, now: number): RunningView {
  const { seed, began, declarations, hints, places } = record;
  return {
    state: "running",
    seed,
    began,
    declarations,
    hints,
    clients: clientsText(record, now),
    areClientsAffected: recentlyAffected(record, now).length > 0,
    ownAlertsFrom: began + pendingMs,
    ownSignalsFrom: began + rateWindowMs,
    causes: causeChoices(places),
    mitigations: (Object.keys(mitigations) as MitigationName[]).map((name) => mitigationChoice(name, places)),
    answers: record.answers.map((answer) => ({ ...answer, text: diagnosisText(answer) })),
    actions: record.actions.map((action) => ({ ...action, text: actionText(action) })),
  };
}

function causeChoices(all: readonly Place[]): readonly Choice[] {
  return Object.entries(causes).map(([name, { label, scope }]) => {
    const places = all.map((place) => place.name).filter((place) => processesAt(all, place, scope).length > 0);
    if (scope === "routers") places.push(everywhere);
    return { name, label, placeCount: placeCountByScope[scope], places: scope === "table" ? [] : places };
  });
}

function mitigationChoice(name: MitigationName, all: readonly Place[]): Choice {
  const kinds: readonly string[] = mitigations[name].at;
  const places = all.filter(({ kind }) => kinds.includes(kind)).map((place) => place.name);
  const choice = { name, label: mitigations[name].label, placeCount: Math.min(1, kinds.length), places };
  return name === "drain" && !hasSpareNode(all) ? { ...choice, unmetNeed: "needs two nodes in a zone" } : choice;
}

/** The replicas of a drained node need another node of its zone, or a zone that has none of the three. */
function hasSpareNode(all: readonly Place[]): boolean {
  const zones = all.filter(({ kind }) => kind === "node").map(({ zone }) => zone);
  return zones.length > 3 || new Set(zones).size < zones.length;
}

function clientsText(record: IncidentRecord, now: number): string {
  if (record.seconds.length === 0) return "The clients are starting.";
  const { succeeded, failed, totalMs } = recentAttempts(record, now);
  const attempts = succeeded + failed;
  const period = `In the last ${recentSeconds} s`;
  if (attempts === 0) return `${period}, no new attempt of a client has ended.`;
  const text =
    `${period}, ${failed} of the clients' ${attempts} attempts failed, and the mean latency was ` +
    `${Math.round(totalMs / attempts)} ms.`;
  const slow = recentlyAffected(record, now);
  if (failed > 0 || slow.length === 0) return text;
  return (
    `${text} Clients are still affected, because it reached ${Math.round(Math.max(...slow.map(meanOf)))} ms ` +
    "in one of these seconds."
  );
}

function recentlyAffected({ seconds }: IncidentRecord, now: number): readonly ClientSecond[] {
  const steadyTo = Math.min(...seconds.map(({ from }) => from)) + steadyMs;
  return affectedSeconds(seconds, steadyTo).filter(({ from }) => from > now - recentSeconds * 1_000);
}

/** Sums the clients' attempts, for the header and for the incident's panel. */
export function recentAttempts({ seconds }: IncidentRecord, now: number): AttemptCounts & { readonly totalMs: number } {
  const recent = seconds.filter(({ from }) => from > now - recentSeconds * 1_000);
  const sum = (field: "attempts" | "failed" | "totalMs") => recent.reduce((total, each) => total + each[field], 0);
  return { succeeded: sum("attempts") - sum("failed"), failed: sum("failed"), totalMs: sum("totalMs") };
}
