// The words and the colour of each outcome of a drill or an incident.

export const outcomes = {
  passed: { tone: "good", words: "Passed" },
  failed: { tone: "bad", words: "Failed" },
  none: { tone: "warn", words: "No verdict" },
} as const;

/** Returns the address of a drill's HTML report. */
export function reportLink(id: string): string {
  return `api/drills/report/${encodeURIComponent(id)}`;
}
