// The causes among which a participant chooses, and the cause of each step of an incident. Hints, grades and the credit
// for a mitigation all follow from a step's cause, so they need nothing from the author of a file.
import type { Fault, FaultKind } from "@azimuth/faults/fault.ts";
import { isResponseFault } from "@azimuth/faults/fault-names.ts";
import type { AlertName } from "../signals/alert-rules.ts";
import type { MitigationName } from "./mitigations.ts";

interface Cause {
  readonly label: string;
  /** The form of its place: one process or zone, two of them, or none. */
  readonly scope: "processes" | "nodes" | "routers" | "link" | "table";
  /** The first hint, which says where to look. */
  readonly hint: string;
  /** The symptom that distinguishes it. */
  readonly signal: string;
  /** The alerts that it raises. */
  readonly alerts: readonly AlertName[];
  /** The mitigations that can help, if they are applied at its place. */
  readonly mitigations: readonly MitigationName[];
}

const down = {
  scope: "processes",
  alerts: ["ProcessDown"],
  mitigations: ["restart"],
  hint: "Check whether every process responds, and how a check of it fails.",
} as const;
const disconnected = {
  alerts: ["LinkDown"],
  mitigations: ["drain", "shift"],
  hint: "Check which processes reach each other.",
} as const;
const slow = { alerts: ["NodeSlow"], hint: "Compare the sync times and the round trips of the nodes." } as const;
const failing = {
  scope: "routers",
  alerts: ["RequestsFailing"],
  mitigations: ["shift"],
  hint: "Compare what clients see in each zone.",
} as const;
const throttled = {
  scope: "table",
  alerts: ["RequestsThrottled"],
  hint: "Look at the requests themselves: their rate, keys and errors.",
} as const;

const definitions = {
  dead: { ...down, label: "Dead process", signal: "A process refuses connections at once." },
  hung: { ...down, label: "Hung process", signal: "Checks of a process time out, and are not refused." },
  "power-loss": { ...down, label: "Power loss", signal: "All processes of one place fall silent at the same moment." },
  isolated: {
    ...disconnected,
    scope: "processes",
    label: "Isolated from the network",
    signal: "A process responds to the console, but has lost its links to all others.",
  },
  "broken-link": {
    ...disconnected,
    scope: "link",
    label: "One broken link",
    signal: "Two places have lost their link to each other, and no other link.",
  },
  "slow-network": {
    ...slow,
    scope: "processes",
    mitigations: ["drain", "shift"],
    label: "Slow network",
    signal: "All round trips of one place are long, even the fastest.",
  },
  "packet-loss": {
    ...slow,
    scope: "processes",
    mitigations: ["drain", "shift"],
    label: "Packet loss",
    signal: "The round trips of one place are long on average, although some are fast.",
  },
  "slow-disk": {
    ...slow,
    scope: "nodes",
    mitigations: ["drain"],
    label: "Slow disk",
    signal: "A node's syncs take much longer than those of its peers.",
  },
  "full-disk": {
    scope: "nodes",
    alerts: ["DiskFailing"],
    mitigations: ["drain"],
    label: "Full disk",
    hint: "Compare the disks of the nodes.",
    signal: "A node reports no free space.",
  },
  "server-errors": {
    ...failing,
    label: "Router returns server errors",
    signal: "Requests fail with HTTP 5xx at a router that is ready.",
  },
  "lost-responses": {
    ...failing,
    label: "Router loses responses",
    signal: "Requests reach a router, and end without a response.",
  },
  "hot-key": {
    ...throttled,
    mitigations: ["pause-job"],
    label: "Hot key",
    signal: "Writes are throttled at the limit of a partition, and most of them have the same key.",
  },
  overload: {
    ...throttled,
    mitigations: ["raise-limit", "pause-job"],
    label: "Overload",
    signal: "The request rate has risen, and writes of many keys are throttled at the limit of the table.",
  },
} as const satisfies Record<string, Cause>;

export type CauseName = keyof typeof definitions;
export const causes: Readonly<Record<CauseName, Cause>> = definitions;

const causeByEffect: Readonly<Record<string, CauseName>> = {
  InternalServerError: "server-errors",
  unavailable: "server-errors",
  lost: "lost-responses",
  reset: "lost-responses",
};

type CauseFinder<Kind> = (fault: Extract<Fault, { readonly kind: Kind }>) => CauseName | undefined;

/** The faults that the signals identify, and that healing undoes. An incident with any other is refused. */
const causeByKind: { readonly [Kind in FaultKind]?: CauseFinder<Kind> } = {
  kill: ({ silent }) => (silent === true ? "power-loss" : "dead"),
  pause: () => "hung",
  cut: ({ oneWay, from }) => (oneWay === true ? undefined : from === undefined ? "isolated" : "broken-link"),
  delay: () => "slow-network",
  loss: () => "packet-loss",
  "slow-disk": () => "slow-disk",
  "full-disk": () => "full-disk",
  responses: ({ effect }) => causeByEffect[effect],
  endpoint: ({ effect }) => causeByEffect[effect],
};

/** The faults that have a cause, for an error message. */
export const diagnosableFaults = [
  ...Object.keys(causeByKind)
    .filter((kind) => !isResponseFault({ kind }))
    .map((kind) => (kind === "cut" ? "cut in both directions" : kind)),
  `or one of the effects ${Object.keys(causeByEffect).join(", ")}`,
].join(", ");

/** Returns undefined for a fault that an incident cannot have. */
export function causeOf(fault: Fault): CauseName | undefined {
  return (causeByKind[fault.kind] as CauseFinder<FaultKind> | undefined)?.(fault);
}
