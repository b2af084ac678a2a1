// Names what drills began to check and could not decide. None of it is evidence against the application, so it leaves
// the outcome as it is, but the last line of a pass mentions it.
import { listText } from "@azimuth/foundation/text/words.ts";
import { unexplainedWaits } from "../measure/resilience/unanswered-requests.ts";
import { emptyActionNoteEnd, skippedByUser } from "../spec/drill.ts";
import type { DrillVerdict } from "./drill-verdict.ts";

export const unsearchedNoteStart = "A finding may have been missed:";
export const unplacedNoteStart = "The drill cannot tell whether a request needed";
const namesShown = 5;

/** Returns a sentence for each kind of open check in any of the verdicts. */
export function describeOpenChecks(verdicts: readonly DrillVerdict[]): readonly string[] {
  const users = verdicts.flatMap((verdict) => verdict.users ?? []);
  // Users who have not recovered at all are reported as such.
  const failing = users
    .flatMap(({ routes = [], recoveryMs }) => (recoveryMs === null ? [] : routes))
    .filter(({ isFailing }) => isFailing)
    .map(({ route }) => route);
  const unfinished = users
    .flatMap(({ checks }) => checks)
    .filter((each) => each.isUnfinished)
    .map(({ route }) => route);
  const unconfirmed = users
    .flatMap(({ checks }) => checks)
    .filter(({ subject, unchecked }) => subject === "overwritten values" && unchecked.length > 0);
  const partial = users.flatMap(({ checks }) => checks).filter(({ isPartial }) => isPartial);
  const changed = verdicts
    .flatMap(({ tolerances = [] }) => tolerances)
    .flatMap(({ name, subjects }) => (name === "lasting-change" ? subjects : []));
  const unknown = verdicts.flatMap(({ guarantees }) => guarantees).filter(({ result }) => result === "unknown");
  return [
    ...about(failing, (names) => `Too few requests followed a failure to show the recovery of ${names}.`),
    ...about(
      unfinished,
      (names) =>
        `A worker had not finished the work of ${names}; set \`traffic.settle\` above ` +
        "the time that it needs, and above the visibility timeout of its queue.",
    ),
    ...about(
      unconfirmed.map(({ route }) => route),
      (names) => `Not every instance was seen to show the last write of ${names}.`,
    ),
    ...[...Map.groupBy(partial, ({ subject }) => subject)].flatMap(([subject, own]) =>
      about(
        own.map(({ route }) => route),
        (names) => `Only some members of the ${subject} of ${names} were compared.`,
      ),
    ),
    ...about(changed, (names) => `A value changed during a fault and stayed so, for an unknown reason: ${names}.`),
    ...about(
      unknown.map(({ name }) => name),
      (names) => `The check could not decide whether ${names}.`,
    ),
    ...new Set(
      verdicts
        .flatMap(({ notes }) => notes)
        .filter((note) => note.startsWith(unsearchedNoteStart) || note.startsWith(unplacedNoteStart)),
    ),
  ];
}

/** Returns a sentence if a drill has passed although instances exited, because the user may have ended them. */
export function describeUnlimitedCrashes({ users, drill, outcome }: DrillVerdict): readonly string[] {
  const crashed = users?.zones.filter(({ crashes }) => crashes > 0).map(({ name }) => name) ?? [];
  return outcome !== "passed" || drill.assertions.some(({ kind }) => kind === "crashes")
    ? []
    : about(
        crashed,
        (names) => `${names} exited, possibly by a command, which fails a drill only with \`crashes: 0\`.`,
      );
}

/** Returns a sentence for each way in which the run of a template has tested less than AWS would. */
export function describeTemplateGaps({ drill: { template }, resilience, notes }: DrillVerdict): readonly string[] {
  if (template === undefined) return [];
  const skipped = template.skipped.filter(({ reason }) => reason !== skippedByUser).map(({ name }) => name);
  const isCutShort = (template.timeScale ?? 1) < 1 && unexplainedWaits(resilience) !== null;
  return [
    ...about(skipped, (names) => `The drill did not run ${names}.`),
    ...notes.filter((note) => note.endsWith(emptyActionNoteEnd)),
    ...(isCutShort ? ["A shortened fault ended before the client gave up; --time-scale 1 gives its full time."] : []),
  ];
}

/** Returns a sentence for the routes that worked in none of the verdicts. */
export function describeRefusedRoutes(verdicts: readonly DrillVerdict[]): readonly string[] {
  const byRoute = Map.groupBy(
    verdicts.flatMap(({ users }) => users?.routes ?? []),
    ({ route }) => route,
  );
  const refused = [...byRoute.values()].flatMap((own) =>
    own.every(({ state }) => state === "refused" || state === "missed")
      ? (own.find(({ state }) => state === "refused") ?? [])
      : [],
  );
  return about(
    refused.map(({ route, status }) => `${route} (${status || "no response"})`),
    refusedText,
  );
}

export function refusedText(routes: string): string {
  return `Every request to ${routes} failed or was redirected. Correct the request, or state its \`status\`.`;
}

/** Returns a sentence about the distinct names, of which it lists the first few, or none without a name. */
export function about(names: readonly string[], sentenceOf: (list: string) => string): readonly string[] {
  return names.length === 0 ? [] : [sentenceOf(namesText(names, namesShown))];
}

/** Lists the first of the distinct names, and counts the rest. */
export function namesText(names: readonly string[], shownMax: number): string {
  const distinct = [...new Set(names)];
  const more = distinct.length > shownMax ? [`${distinct.length - shownMax} more`] : [];
  return listText([...distinct.slice(0, shownMax), ...more]);
}
