// Parses durations as people write them in drill files (500ms, 10s, 1.5s, 2min), and writes durations for the reports
// of drills (0.4 s, 12 s, 3 min).

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, min: 60_000 };

/** Returns milliseconds, or undefined if the text is not a duration. */
export function parseDuration(text: unknown): number | undefined {
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?) ?(ms|s|min)$/.exec(String(text).trim()) ?? [];
  return amount === undefined ? undefined : Math.round(Number(amount) * (unitsMs[unit] as number));
}

/** Formats a duration, rounded for reading: "0.4 s", "12 s", "3 min". */
export function durationText(ms: number): string {
  if (ms < 100) return `${ms < 10 ? Number(ms.toFixed(1)) : Math.round(ms)} ms`;
  if (ms < 10_000) return `${Number((ms / 1_000).toFixed(1))} s`;
  return ms < 180_000 ? `${Math.round(ms / 1_000)} s` : `${Math.round(ms / 60_000)} min`;
}
