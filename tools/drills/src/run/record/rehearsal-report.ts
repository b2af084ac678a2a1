// Says which of the recorded routes replay, and why the others do not.
import { visibleLines } from "../../report/report-text.ts";
import { optionOf, withUnderlying } from "./bindings.ts";
import type { ObservedCall } from "./call-watcher.ts";
import type { Use } from "./recording-index.ts";
import { schemeOf } from "./request-template.ts";
import { bindingsOf, type Draft, type DraftStep } from "./steps.ts";
import { uploadBytesMax } from "./uploads.ts";

const routesShownMax = 200;
const namesShownMax = 5;

export function rehearsalText({ index, journeys, sticky }: Draft, warnings: readonly string[]): string {
  const stepsByRoute = Map.groupBy(journeys.flat(), ({ visit }) => visit.route);
  const routes = new Set(index.visits.map(({ route }) => route));
  const rows = [...routes].map((route) => {
    const steps = stepsByRoute.get(route) ?? [];
    const reason = steps.find(({ omission }) => omission)?.omission;
    const difference = steps.find((step) => step.omission === undefined && step.difference)?.difference;
    if (difference !== undefined) return { replays: false, text: `differs   ${route}: ${difference}` };
    return steps.some(({ omission }) => omission === undefined)
      ? { replays: true, text: `replays   ${route}${reason ? `, but not each time: ${reason}` : ""}` }
      : { replays: false, text: `left out  ${route}: ${reason ?? "the file has no room for more steps"}` };
  });
  const refused = [...index.refusalByRoute].filter(([route]) => !routes.has(route));
  const broken = refused.filter(([route]) => index.failedRoutes.has(route)).map(([route]) => route);
  const lines = [
    ...rows.map(({ text }) => text),
    ...refused.map(([route, refusal]) => `ignored   ${route}: it got ${refusal} in the recording`),
  ];
  const count = rows.filter(({ replays }) => replays).length;
  const lacking = index.visits.filter(({ lacksBody }) => lacksBody).length;
  const large = journeys
    .flat()
    .filter(
      ({ visit: { body, fields } }) => body.length > uploadBytesMax && fields.some(({ place }) => place === "file"),
    );
  return visibleLines(
    index.secrets.removeFrom(
      [
        "",
        ...indented(lines),
        ...describeReplaced(journeys.flat()),
        `${count} of ${routes.size} routes replay.`,
        ...sentence("No drill of this file checks these routes, which failed without any fault", broken),
        ...warnings,
        ...new Set(
          large.map(
            ({ visit }) =>
              `${visit.route} got a smaller file than in the recording, because a step ` +
              `holds at most ${uploadBytesMax / 1_024} KB of an upload.`,
          ),
        ),
        ...(count < routes.size && lacking > 0
          ? [`The recording lacks the body of ${lacking} of its responses, which later steps may need.`]
          : []),
        ...(sticky.chosen > 0
          ? [
              "A user's requests work only at one instance, so the file turns on sticky sessions. The " +
                "service may keep its sessions or their key in memory.",
            ]
          : []),
        "",
      ].join("\n"),
    ),
  );
}

/** Returns the lines of a list, and an empty line after it. */
function indented(lines: readonly string[]): readonly string[] {
  const more = lines.length > routesShownMax ? [`and ${lines.length - routesShownMax} more`] : [];
  return [...[...lines.slice(0, routesShownMax), ...more].map((line) => `  ${line}`), ""];
}

/**
 * Lists the fields that get fresh values, except passwords. A service that takes one for a command may make the same
 * calls for a random text, so no rehearsal can show that the recorded value did not matter.
 */
function describeReplaced(steps: readonly DraftStep[]): readonly string[] {
  const uses = steps
    .filter(({ omission }) => omission === undefined)
    .flatMap(bindingsOf)
    .flatMap(withUnderlying)
    .filter((binding) => optionOf(binding)?.kind === "fresh" && !binding.isPassword)
    .map(({ use }) => use);
  const lines = [...Map.groupBy(uses, ({ visit }) => visit.route)].map(([route, own]) => {
    const names = own.map(({ place, name }) => (place === "path" ? "a part of the path" : name || "the body"));
    return `${route}: ${[...new Set(names)].join(", ")}`;
  });
  const caution =
    "These fields get random values, and it was not checked that the service treats those like yours. If one is a " +
    "command or an option, put your value into the file:";
  return lines.length === 0 ? [] : [caution, ...indented(lines)];
}

/** Returns a sentence for each gap in the comparison of calls. `made` are the calls of the file's steps. */
export function describeUncompared(
  { index: { visits }, journeys, otherCalls }: Draft,
  made: readonly ObservedCall[],
): readonly string[] {
  const steps = journeys.flat().filter(({ omission }) => omission === undefined);
  if (otherCalls === undefined) {
    return [
      "A HAR file has no DynamoDB calls, so it was not checked that each step has its recorded effect, or that " +
        "each call has a step. A recording without --har checks both.",
    ];
  }
  const shapes = new Set(made.map(({ shape }) => shape));
  const recorded = visits.flatMap(({ calls = [], sharedCalls = [] }) => [...calls, ...sharedCalls]);
  if (recorded.length + otherCalls.length === 0) {
    return [
      "The recorder saw no DynamoDB call, so it was not checked that any step has its recorded effect. If the " +
        "service uses DynamoDB, its endpoint is fixed: see --redirect.",
    ];
  }
  return [
    ...sentence(
      "No step makes these recorded calls",
      recorded.filter(({ shape }) => !shapes.has(shape)).map(({ name }) => name),
    ),
    ...sentence(
      "These requests overlapped others, so not all their effects were compared",
      steps.filter(({ visit }) => visit.sharedCalls?.length).map(({ visit }) => visit.route),
    ),
    ...sentence(
      "These calls occurred outside the recorded requests, and were not compared",
      otherCalls.map(({ name }) => name),
    ),
  ];
}

/** Returns a sentence that lists the names, or none if there are no names. */
function sentence(start: string, all: readonly string[]): readonly string[] {
  const names = [...new Set(all)];
  const more = names.length > namesShownMax ? ` and ${names.length - namesShownMax} more` : "";
  return names.length === 0 ? [] : [`${start}: ${names.slice(0, namesShownMax).join(", ")}${more}.`];
}

/** Says what an environment variable must hold. The file itself has a header's scheme, such as "Bearer". */
export function describeCredential({ place, name, visit: { route, headers } }: Use): string {
  const scheme = place === "header" ? schemeOf(headers[name] ?? "").trim() : "";
  if (scheme !== "") return `the token after "${scheme}" in ${route}`;
  return `the ${place === "path" ? "token" : JSON.stringify(name)} of ${route}`;
}
