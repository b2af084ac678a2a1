// Recognizes a step that would take from later users what they need, such as seed data. The rehearsal cannot find that
// out by trying, because the first attempt succeeds and cannot be undone.
import { optionOf, withUnderlying, type Binding } from "./bindings.ts";
import type { ObservedCall } from "./call-watcher.ts";
import { effectsOf, isNamedBy, roleOf } from "./effects.ts";
import type { RecordingIndex, Visit } from "./recording-index.ts";
import { isRedirect } from "./recording.ts";
import { bindingsOf, type DraftStep } from "./steps.ts";
import { isCredential, isIdentifierName } from "./value-forms.ts";

const deletesOthers = "it deletes data that the journey has not created";

/** Returns a clause if the step must not be sent. */
export function findDamage(index: RecordingIndex, step: DraftStep, earlier: readonly DraftStep[]): string | undefined {
  const { route, fields } = step.visit;
  const isExistingAccount = earlier
    .filter(({ visit }) => visit.client === step.visit.client || !visit.cookies.length)
    .map(passwordsOf)
    .findLast(({ length }) => length > 0)
    ?.some((each) => optionOf(each)?.kind === "variable");
  if (isExistingAccount && passwordsOf(step).length > (/passw/i.test(route) ? 0 : 1)) {
    return "it changes the password of an account that the journey has not created";
  }
  const action = fields.find(({ name }) => name === "_method" || name === "action")?.text;
  const writes = effectsOf(step.visit.calls?.filter(({ isWrite }) => isWrite));
  const deleted = writes.some((effect) => effect.action === "Put")
    ? []
    : writes.filter((each) => each.action === "Delete" && each.outcome === "present" && isNamedBy(each, step.visit));
  // A worker may have created the item for this user.
  const hasOwnKey = bindingsOf(step).some(
    (own) =>
      roleOf({ ...own.use, visit: step.visit }) === "existing key" &&
      withUnderlying(own).some((each) => isOwnValue(each, earlier)),
  );
  if (!hasOwnKey && deleted.some(({ item }) => !index.creatorByItem.has(item))) return deletesOthers;
  if (emptiesTable(step.visit, step.visit.calls)) return deletesOthers;
  if (isOnlyReading(step.visit)) return undefined;
  if (!/(delete|remove|destroy|purge)(?!d\b)/i.test(`${route} ${action}`)) return undefined;
  const ids = idsOf(step.visit);
  const isOwn = bindingsOf(step)
    .filter(({ use }) => ids.some(({ text }) => text.includes(use.text)))
    .flatMap(withUnderlying)
    .some((binding) => isOwnValue(binding, earlier));
  const wasAdded = earlier.some(
    ({ visit }) => isUndoneBy(visit, route) && visit.fields.some(({ text }) => ids.some((id) => id.text === text)),
  );
  const isShared =
    ids.length > 0 ? !isOwn && !wasAdded : isExistingAccount && /\b(me|user)$|account|profile/.test(route);
  return isShared ? deletesOthers : undefined;
}

/** Returns a clause if a replay has emptied a table that had nothing to delete in the recording. */
export function findReplayedDamage({ visit }: DraftStep, replayed: readonly ObservedCall[]): string | undefined {
  const hasDeleted = effectsOf(visit.calls).some(({ action }) => action === "Delete");
  return !visit.isRead && !hasDeleted && emptiesTable(visit, replayed) ? deletesOthers : undefined;
}

/**
 * Whether a request deletes a table, or deletes what its Scan without a filter has found, and has no id that names the
 * table or a deleted key. It then also deletes the items of concurrent users, whoever has created the recorded ones.
 */
function emptiesTable(visit: Visit, calls: readonly ObservedCall[] = []): boolean {
  const withIds = { ...visit, fields: idsOf(visit) };
  const isNamed = (table: string): boolean =>
    isNamedBy({ action: "Delete", outcome: "present", keyValues: [table.toLowerCase()] }, withIds);
  const deletedTables = visit.calls?.flatMap(({ name }) => /^DeleteTable on (.+)/.exec(name)?.[1] ?? []) ?? [];
  if (!deletedTables.every(isNamed)) return true;
  const deletions = effectsOf(calls).filter(({ action }) => action === "Delete");
  if (deletions.some((each) => isNamedBy(each, withIds))) return false;
  const scans = new Set(visit.calls?.filter(({ values }) => values === "").map(({ name }) => name));
  return deletions.some((each) => {
    const table = each.item?.split(" ")[0] ?? "";
    return each.outcome === "present" && scans.has(`Scan on ${table}`) && !isNamed(table) && !isNamedBy(each, visit);
  });
}

function idsOf({ fields }: Visit): Visit["fields"] {
  return fields.filter((each) => each.place === "path" || (isIdentifierName(each.name) && !isCredential(each)));
}

/** Whether the calls show that it has only read, like the page that asks a user to confirm a deletion. */
function isOnlyReading({ isRead, response, calls = [], sharedCalls = [] }: Visit): boolean {
  return isRead && !isRedirect(response) && calls.length > 0 && ![...calls, ...sharedCalls].some((own) => own.isWrite);
}

function passwordsOf(step: DraftStep): readonly Binding[] {
  return bindingsOf(step).filter(({ isPassword }) => isPassword);
}

/** A row without a text of the user's is probably theirs if it first appears directly after their write. */
function isOwnValue(binding: Binding, earlier: readonly DraftStep[]): boolean {
  const option = optionOf(binding);
  if (binding.isCreated || option?.kind === "fresh") return true;
  return (
    option?.kind === "saved" &&
    earlier.some(
      (step) =>
        (!step.visit.isRead || /add/i.test(step.visit.route)) &&
        passwordsOf(step).length === 0 &&
        [0, 1, 2].includes(option.visit.position - step.visit.position) &&
        (option.near === undefined || !bindingsOf(step).some((each) => optionOf(each)?.kind === "fresh")),
    )
  );
}

/** A user may remove an existing product from their cart, after they have added it to that cart. */
function isUndoneBy({ isRead, route }: Visit, deletion: string): boolean {
  const nouns = route.replace(/^\S+/, "").match(/[A-Za-z][a-z]{2,}/g) ?? [];
  return (
    (!isRead || /add/i.test(route)) &&
    !/^PATCH|^PUT .*\*$/.test(route) &&
    nouns
      .map((each) => each.toLowerCase())
      .every((noun) => /^(add|new|create)/.test(noun) || deletion.toLowerCase().includes(noun.replace(/s$/, "")))
  );
}
