// The mitigations that the page of an incident offers. Every incident offers the same ones, so they reveal nothing.

/** `at` lists the kinds of place to which a mitigation applies. */
export const mitigations = {
  restart: { label: "Restart", at: ["node", "router", "zone"] },
  drain: { label: "Drain", at: ["node"] },
  shift: { label: "Shift away from", at: ["zone"] },
  "raise-limit": { label: "Raise the table's throughput limit", at: [] },
  "pause-job": { label: "Pause the batch job", at: [] },
} as const;

export type MitigationName = keyof typeof mitigations;
