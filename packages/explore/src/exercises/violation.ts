// The exceptions by which a scenario ends when the student's program has broken a rule of its task.

export class Violation extends Error {}

/** A violation that a stall of the machine could cause too. It counts only if a second play repeats it. */
export class SuspectedViolation extends Violation {}

/** Throws a Violation with this message unless the condition holds. */
export function demand(condition: boolean, message: string): void {
  if (!condition) throw new Violation(message);
}
