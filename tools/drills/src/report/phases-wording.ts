// Words the phases of a drill for the terminal, the HTML report and the console.
import { exactSecondsText, latencyText } from "@azimuth/foundation/text/durations.ts";
import { phaseRequestsMin, type Figures, type Phase } from "@azimuth/runs/measures/phases.ts";
import type { DrillVerdict } from "../judge/drill-verdict.ts";
import type { DrillPhaseFigures } from "../judge/judge-phases.ts";

export interface PhaseTable {
  readonly columns: readonly string[];
  /** `start` says what began the phase, and why its figures are uncertain. */
  readonly rows: readonly { readonly cells: readonly string[]; readonly start: string }[];
  readonly notes: readonly string[];
}

const stepsNamedMax = 3;
/** The heal after the last step usually takes less. */
const lateMsMax = 2_000;

/** Returns a table of `rowsMax` phases at most. It has no rows if the users' table has the same ones. */
export function phaseTable(verdict: DrillVerdict, rowsMax: number): PhaseTable {
  const { phases = [], times } = verdict;
  const noun = nounOf(verdict);
  const shown = selectPhases(verdict, rowsMax);
  const last = phases.at(-1);
  const lateMs = last?.stepsBegun.length === 0 && times.faultsEnded < times.ended ? times.faultsEnded - last.began : 0;
  const rows = shown.map((phase) => ({
    cells: [
      exactSecondsText(phase.began - times.began, 1),
      String(phase.requests),
      String(phase.failed),
      availabilityText(phase),
      ...[phase.meanMs, phase.medianMs, phase.p99Ms].map((ms) => (ms === null ? "-" : latencyText(ms))),
    ],
    start: [startText(phase), ...doubtsOf(phase, noun)].join("; "),
  }));
  const notes = [
    ...(shown.some(({ failed }) => failed > 0) ? [`The latency is that of the ${noun} that succeeded.`] : []),
    ...(lateMs > lateMsMax
      ? [`The first ${exactSecondsText(lateMs, 1)} of the last phase count as "during", while the faults were healed.`]
      : []),
    ...omissionText(phases, shown),
  ];
  return { columns: ["from", noun, "failed", "available", "mean", "p50", "p99"], rows, notes };
}

/** Returns a sentence for each of `countMax` phases at most. */
export function phaseSentences(verdict: DrillVerdict, countMax: number): readonly string[] {
  const noun = nounOf(verdict);
  const shown = selectPhases(verdict, countMax);
  const sentences = shown.map((phase) => {
    const { began, requests, meanMs, p99Ms } = phase;
    const facts = [
      ...(requests === 0 ? [] : [`${availabilityText(phase)} of ${requests} ${noun} succeeded`]),
      ...(meanMs === null || p99Ms === null ? [] : [`mean ${latencyText(meanMs)}, p99 ${latencyText(p99Ms)}`]),
      ...doubtsOf(phase, noun),
    ];
    return `From ${exactSecondsText(began - verdict.times.began, 1)} (${startText(phase)}): ${facts.join("; ")}.`;
  });
  return [...sentences, ...omissionText(verdict.phases ?? [], shown)];
}

/** Of too many phases, it keeps the first, the last and the worst. */
function selectPhases({ phases = [], users, faults }: DrillVerdict, countMax: number): readonly DrillPhaseFigures[] {
  const isInUsersTable = Boolean(users?.requests) && faults.length === 1 && phases.length <= 3;
  if (isInUsersTable || phases.every(({ requests }) => requests === 0)) return [];
  const worst = phases
    .slice(1, -1)
    .sort((one, other) => other.failed - one.failed || (other.meanMs ?? 0) - (one.meanMs ?? 0))
    .slice(0, countMax - 2);
  return phases.filter((phase) => phase === phases[0] || phase === phases.at(-1) || worst.includes(phase));
}

function omissionText(all: readonly Phase[], shown: readonly Phase[]): readonly string[] {
  if (shown.length === 0 || shown.length === all.length) return [];
  return [`These are the first, the last and the worst of ${all.length} phases. The JSON report has all.`];
}

function nounOf({ users }: DrillVerdict): string {
  return users?.requests ? "requests" : "calls";
}

/** Says which steps began a phase. */
export function startText({ stepsBegun, stepsEnded }: Phase): string {
  const ends = stepsEnded.filter((step) => !stepsBegun.includes(step)).map((step) => `end of "${step}"`);
  const all = [...stepsBegun, ...ends];
  const more = all.length - stepsNamedMax;
  return [...all.slice(0, stepsNamedMax), ...(more > 0 ? [`${more} more`] : [])].join("; ") || "start";
}

function doubtsOf({ hasTooFewRequests, isIncomplete }: DrillPhaseFigures, noun: string): readonly string[] {
  return [
    ...(hasTooFewRequests ? [`too few ${noun} to compare (under ${phaseRequestsMin})`] : []),
    ...(isIncomplete ? ["some calls may not have been recorded"] : []),
  ];
}

/** Rounds down, so that a phase with a failure never shows 100%. */
export function availabilityText({ requests, failed }: Figures): string {
  return requests === 0 ? "-" : `${Math.floor((1_000 * (requests - failed)) / requests) / 10}%`;
}
