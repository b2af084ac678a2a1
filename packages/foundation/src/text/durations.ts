// Formats durations for people. Each function takes milliseconds, and has the precision that its readers need.
// The reports of drills use `durationText` of the harness, which stands beside the parser of their durations.

/** Formats a time in a trace to the millisecond, as "1.250 s". */
export function exactSecondsText(ms: number): string {
  return `${(ms / 1_000).toFixed(3)} s`;
}

/** Formats the time since an event, as "90 s", "5 min" or "3 h". An event in the future has the age "0 s". */
export function ageText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1_000));
  return seconds < 7_200 ? secondsOrMinutesText(seconds) : `${Math.round(seconds / 3_600)} h`;
}

/** Formats an estimate of the remaining time, as "90 s" or "150 min". The shortest is "1 s". */
export function timeLeftText(ms: number): string {
  return secondsOrMinutesText(Math.max(1, Math.round(ms / 1_000)));
}

function secondsOrMinutesText(seconds: number): string {
  return seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
}
