// Finds whether an incident's clients recovered, and why. A mitigation gets the credit only if it measurably helped.
import { hasHelped, type ActionEffect } from "./action-effects.ts";
import {
  calmMs,
  cannotMask,
  findEpisodes,
  isOfRequests,
  maskingMs,
  meanLatencyMs,
  observedUntil,
  severeMs,
  type Episode,
} from "../client-impact.ts";
import type { Action, IncidentRecord } from "../incident-record.ts";

export type Recovery =
  | { readonly kind: "unaffected" | "not recovered" | "unknown" }
  /** "masked" means that the faults were still active, and "fault ended" that one ended without a mitigation. */
  | { readonly kind: "masked" | "fault ended" | "unexplained"; readonly at: number }
  | { readonly kind: "mitigated"; readonly at: number; readonly actions: readonly Action[] };

export function findRecovery(record: IncidentRecord, effects: readonly ActionEffect[]): Recovery {
  const { faults, seconds } = record;
  const observedTo = observedUntil(record);
  const all = findEpisodes(record);
  const episodes = all.filter((episode) => isOfFaults(record, episode));
  // Whatever its cause, such a latency at the end is no recovery.
  const isSlowAtEnd = all.length > 0 && (meanLatencyMs(seconds, observedTo - calmMs, observedTo) ?? 0) >= severeMs;
  if (isSlowAtEnd || episodes.some(({ to }) => observedTo - to < calmMs)) return { kind: "not recovered" };
  const during = ({ from, to }: Episode): readonly ActionEffect[] =>
    effects.filter(({ measured }) => measured && measured.before.to >= from && measured.before.to <= to + calmMs);
  const helpfulIn = (episode: Episode): readonly Action[] =>
    during(episode)
      .filter(hasHelped)
      .map(({ action }) => action);
  // A brief episode after a recovery does not take the credit from the mitigation.
  const last =
    episodes.findLast((episode) => helpfulIn(episode).length > 0 || episode.to - episode.from >= calmMs) ??
    episodes.at(-1);
  if (last === undefined) {
    const severe = all.findLast(({ from, to }) => (meanLatencyMs(seconds, from, to) ?? 0) >= severeMs);
    if (severe !== undefined) {
      return observedTo - severe.to < calmMs ? { kind: "not recovered" } : { kind: "unexplained", at: severe.to };
    }
    const isObserved = faults.length > 0 && faults.every(({ began }) => observedTo - began >= calmMs);
    return { kind: isObserved ? "unaffected" : "unknown" };
  }
  const helpful = helpfulIn(last);
  if (helpful.length > 0) {
    // The last failure can be a moment before the mitigation that prevented the next.
    return { kind: "mitigated", at: Math.max(last.to, (helpful[0] as Action).at), actions: helpful };
  }
  const ends = faults.flatMap(({ ended }) => ended ?? []);
  if (ends.some((end) => Math.abs(end - last.to) <= calmMs / 2)) return { kind: "fault ended", at: last.to };
  // A process that starts again needs some time, so an earlier end may be the reason too.
  const hasEnd = ends.some((end) => end >= last.from && end <= last.to);
  const canMask = !cannotMask(record, last.to);
  const isInDoubt = during(last).some(({ action, outcome }) => outcome === "cannot tell" && action.at <= last.to);
  const isMasked = canMask && !faults.some(isOfRequests) && !hasEnd && !isInDoubt;
  return { kind: isMasked ? "masked" : "unexplained", at: last.to };
}

/** Leaves out the side effects of a restart or a drain, and later slow seconds that are too few to have a cause. */
function isOfFaults({ faults, actions }: IncidentRecord, { from, to, failed }: Episode): boolean {
  if (faults.some(({ began }) => to > began && from - began <= calmMs)) return true;
  const isSideEffect = actions.some(
    ({ name, at, ended }) =>
      (name === "restart" || name === "drain") && from + 1_000 > at && to <= (ended ?? at) + maskingMs,
  );
  const hasActiveFault = faults.some(({ ended }) => ended === null || ended > from);
  return hasActiveFault && !isSideEffect && (failed > 0 || to - from >= maskingMs);
}
