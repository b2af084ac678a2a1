// The rules by which a verdict lets something pass that could otherwise count against the application. Each has a name,
// and a verdict lists those that applied. None depends on the name of a table or an attribute.

const descriptionByName = {
  "ignore-rule": "the drill's rules ignored a finding",
  timestamp: "an overwritten or repeated number near the present time was taken for a timestamp",
  "routine-change": "a change was repeated after a failed condition, but the application also repeats it otherwise",
  "end-of-traffic": "the traffic ended before unprocessed items or a further page were due",
  "inferred-retry": "a request without an invocation id was taken for the retry of an identical one that had failed",
  "stopped-call": "a call that was in progress when the drill stopped the application did not count as failed",
  "brief-stall": "less than a second of slow calls after the recovery was not attributed to the faults",
  "single-failure": "one failed request among successful ones did not delay the users' recovery",
  "write-conflict": "a call that met a ReplicatedWriteConflictException did not delay the recovery",
  "timeout-margin": "a wait exceeded the limit of the timeout assertion by less than half a second",
  "lasting-change": "a value changed once and stayed so, as a date does",
  "varies-anyway": "a value that was constant in the steady state also varied without a fault",
  "optional-fault": "a fault affected no request, but it is optional, or another fault of its action did",
} as const;

export type ToleranceName = keyof typeof descriptionByName;

/** Notes that a tolerance applied. `subject` is what it applied to, such as a table or "Orders.total". */
export type Tolerate = (name: ToleranceName, subject: string) => void;

export interface AppliedTolerance {
  readonly name: ToleranceName;
  readonly subjects: readonly string[];
}

const subjectsShown = 5;

export class Tolerances {
  readonly #subjectsByName = new Map<ToleranceName, Set<string>>();

  readonly tolerate: Tolerate = (name, subject) => {
    this.#subjectsByName.set(name, (this.#subjectsByName.get(name) ?? new Set<string>()).add(subject));
  };

  get applied(): readonly AppliedTolerance[] {
    return [...this.#subjectsByName].map(([name, subjects]) => ({ name, subjects: [...subjects] }));
  }
}

export function describeTolerance({ name, subjects }: AppliedTolerance): string {
  const more = subjects.length > subjectsShown ? `; and ${subjects.length - subjectsShown} more` : "";
  return `Tolerance ${name}: ${descriptionByName[name]} (${subjects.slice(0, subjectsShown).join("; ")}${more}).`;
}
