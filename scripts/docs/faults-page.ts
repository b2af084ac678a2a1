// Generates docs/reference/faults.md from the fault catalog.
import { faultExample } from "@azimuth/cli/commands/fault.ts";
import { durationText } from "@azimuth/harness/duration.ts";
import { catalogEntries, durationMsMax, ramp, requestSelection, type CatalogEntry } from "@azimuth/faults/catalog.ts";
import type { Parameter } from "@azimuth/faults/fault-definition.ts";
import { code, page, shellBlock, table } from "./markdown.ts";

const processNames = { "storage-node": "storage nodes", "request-router": "routers" };
/** The parameters that several kinds share, which the page lists once. */
const sharedGroups: readonly { readonly title: string; readonly parameters: CatalogEntry["parameters"] }[] = [
  { title: "Selecting requests", parameters: requestSelection },
  { title: "Ramps", parameters: ramp },
];

export function faultsPage(): string {
  return page("Fault reference", "packages/faults/src/catalog.ts", [
    "These are the faults that the [command line](commands.md#fault), the console, [drills](../guides/drills.md) and " +
      "`startCluster` can inject. The [guide](../guides/faults.md) shows how to use them.",
    "A target is a process (`node-2`, `router-1`), a zone (`az-2`), a region or `leader of TABLE`. Every " +
      "fault but `restart` and `corrupt` takes a duration: `--for 30s` on the command line, `for` in a drill, " +
      "`forMs` in JSON and in the library. `azimuth heal` ends all faults early. On the command line a parameter " +
      "such as `jitterMs` is the flag `--jitter-ms`.",
    table(["Kind", "Applies to", "Default duration"], catalogEntries.map((entry) => [
      `[${code(entry.name)}](#${entry.name})`,
      entry.eligible === "any" ? "any process" : entry.eligible.map((kind) => processNames[kind]).join(", "),
      entry.defaultForMs === null ? "until healed"
        : entry.defaultForMs === 0 ? "none" : durationText(entry.defaultForMs),
    ])),
    ...[...Map.groupBy(catalogEntries, ({ category }) => category)]
      .flatMap(([category, entries]) => [`## ${category}`, ...entries.flatMap(sectionOf)]),
    ...sharedGroups.flatMap(({ title, parameters }) => [`## ${title}`, ...parameterTables(Object.entries(parameters))]),
  ]);
}

function sectionOf(entry: CatalogEntry): readonly string[] {
  const groups = sharedGroups.filter(({ parameters }) =>
    Object.entries(parameters).every(([name, parameter]) => entry.parameters[name] === parameter));
  const links = groups.map(({ title }) => title.toLowerCase())
    .map((text) => `[${text}](#${text.replaceAll(" ", "-")})`);
  const own = Object.entries(entry.parameters)
    .filter(([name]) => name !== "target")
    .filter(([name]) => !groups.some(({ parameters }) => name in parameters));
  const target = entry.parameters["target"];
  const scope = target === undefined || target.required ? "" : ` Without a target it affects ${target.default}.`;
  return [
    `### ${entry.name}`,
    `**${entry.title}.** ${entry.description}${scope}`,
    `What applications see: ${entry.impact.charAt(0).toLowerCase()}${entry.impact.slice(1)}`,
    shellBlock([faultExample(entry)]),
    ...parameterTables(own),
    links.length === 0 ? "" : `It also takes the parameters for ${links.join(" and ")}.`,
  ];
}

function parameterTables(parameters: readonly (readonly [string, Parameter])[]): readonly string[] {
  return [
    table(["Parameter", "Description", "Values", "Default"], parameters.map(([name, parameter]) => [
      code(name), parameter.help, valuesOf(parameter),
      parameter.required ? "required" : String(parameter.default ?? ""),
    ])),
    ...parameters.map(([name, parameter]) => parameter.type !== "choice" ? ""
      : table([code(name), "Meaning"], parameter.choices.map((choice) => [code(choice.name), choice.help]))),
  ];
}

function valuesOf(parameter: Parameter): string {
  switch (parameter.type) {
    case "string": return "text";
    case "target": return "a target";
    case "boolean": return "true or false";
    case "choice": return "see below";
    case "number": case "integer": {
      const bound = (ms: number): string => (Math.abs(ms) === durationMsMax ? `${ms < 0 ? "-" : ""}24 days` : `${ms}`);
      return `${bound(parameter.min)} to ${bound(parameter.max)}`;
    }
  }
}
