// The journeys of a recording while the rehearsal still changes them, and the rules by which a step is left out.
import { optionOf, withUnderlying, type Binding, type Option } from "./bindings.ts";
import type { RecordingIndex, Visit } from "./recording-index.ts";
import type { Field } from "./request-template.ts";
import { isCredential, isIdentifierName } from "./value-forms.ts";

/** Something that the rehearsal can change. Except for a binding, 0 means off. */
export interface Choice {
  chosen: number;
}

export interface Draft {
  readonly index: RecordingIndex;
  readonly journeys: readonly (readonly DraftStep[])[];
  /** Whether each user stays with one instance. */
  readonly sticky: Choice;
}

export interface DraftStep {
  readonly visit: Visit;
  readonly partsByField: ReadonlyMap<string, readonly (string | Binding)[]>;
  /** The values of further headers, which their uses name (implied-headers.ts). */
  readonly implied: Binding[];
  /** Whether it sends Accept, Origin and Referer: 1 for the service's own origin, and 2 for the recorded one. */
  readonly browser: Choice;
  /** Whether it waits for background work. */
  readonly pause: Choice;
  /** Why it is left out, as a clause. */
  omission?: string | undefined;
}

export function keyOf({ place, name, text }: Field): string {
  return JSON.stringify([place, name, text]);
}

export function bindingsOf({ partsByField, implied }: DraftStep): readonly Binding[] {
  return [...new Set([...partsByField.values(), implied].flat().filter((part) => typeof part !== "string"))];
}

export function isAvailable(option: Option | undefined, steps: readonly DraftStep[]): boolean {
  return option !== undefined && (option.kind !== "saved" || steps.some(({ visit }) => visit === option.visit));
}

/** Returns the steps that can be sent, and gives each of the others its omission. */
export function remainingSteps(journey: readonly DraftStep[]): readonly DraftStep[] {
  const steps: DraftStep[] = [];
  for (const step of journey) {
    step.omission ??= findMissingValue(step, steps);
    if (step.omission === undefined) steps.push(step);
  }
  return steps;
}

function findMissingValue(step: DraftStep, earlier: readonly DraftStep[]): string | undefined {
  for (const binding of bindingsOf(step).flatMap(withUnderlying)) {
    if (isAvailable(optionOf(binding), earlier)) continue;
    const [first] = binding.options;
    // Another source would give the id of something that this user has not created.
    const isLost = binding.chosen < 0 || binding.isCreated;
    binding.chosen = isLost ? -1 : binding.options.findIndex((each) => isAvailable(each, earlier));
    if (binding.chosen >= 0) return findMissingValue(step, earlier);
    return `it needs a value that ${first?.kind === "saved" ? first.visit.route : "an earlier step"} did not give`;
  }
  return undefined;
}

/** Returns a clause if the step would take from later users what they need. Such a step is never sent. */
export function findDamage(step: DraftStep, earlier: readonly DraftStep[]): string | undefined {
  const own = bindingsOf(step);
  const passwordsOf = (each: DraftStep) =>
    bindingsOf(each).filter(({ isPassword }) => isPassword).map((binding) => optionOf(binding)?.kind);
  const isExistingAccount = earlier.map(passwordsOf).findLast(({ length }) => length > 0)?.includes("variable") === true;
  const { route, fields } = step.visit;
  if (isExistingAccount && (passwordsOf(step).length > 1 || (passwordsOf(step).length > 0 && /passw/i.test(route)))) {
    return "it changes the password of an account that the journey has not created";
  }
  if (!/delete|remove|destroy|purge/i.test(`${route} ${fields.find(({ name }) => name === "_method")?.text}`)) return undefined;
  const ids = fields.filter((field) => field.place === "path" || (isIdentifierName(field.name) && !isCredential(field)));
  // The user may remove an existing product from their cart, after they have added it.
  const wasAdded = (text: string): boolean => earlier.some(({ visit }) =>
    (!visit.isRead || /add/i.test(visit.route)) && !/^PATCH|^PUT .*\*$|edit|update/i.test(visit.route) &&
    visit.fields.some((field) => field.text === text && (text.length > 2 || field.place === "path" || isIdentifierName(field.name))));
  const isOwn = own.filter(({ use }) => ids.some(({ text }) => text.includes(use.text))).flatMap(withUnderlying)
    .some((binding) => binding.isCreated || optionOf(binding)?.kind === "fresh" || isOwnedRow(binding, earlier));
  const isShared = ids.length > 0 ? !isOwn && !ids.some(({ text }) => wasAdded(text))
    : isExistingAccount && /\b(me|account|user|profile)\b/.test(route);
  return isShared ? "it deletes data that the journey has not created" : undefined;
}

/** A row that is first seen directly after a write, other than a login, is probably that write's. */
function isOwnedRow(binding: Binding, earlier: readonly DraftStep[]): boolean {
  const option = optionOf(binding);
  return option?.kind === "saved" && earlier.some((step) => !step.visit.isRead &&
    [0, 1, 2].includes(option.visit.position - step.visit.position) && !bindingsOf(step).some((each) => each.isPassword) &&
    (option.near === undefined || bindingsOf(step).some((each) => optionOf(each)?.kind === "saved" && !isCredential(each.use))));
}
