// Generates docs/reference/commands.md from the definitions of the commands. An option that several commands have with
// the same meaning is described once.
import { commandSet } from "@azimuth/cli/commands/all-commands.ts";
import { optionFlags } from "@azimuth/cli/commands/cluster.ts";
import { findCommand, subcommandsOf, type CommandDefinition, type Flags } from "@azimuth/cli/parser/definition.ts";
import { flagSections, usageOf, type HelpRow } from "@azimuth/cli/parser/help.ts";
import { code, page, prose, table } from "./markdown.ts";

/** The commands that only inject the fault of their name, which the fault reference describes. */
const faultCommands = new Set(["kill", "restart", "pause", "cut"]);
const sharedRows = findSharedRows();

export function commandsPage(): string {
  return page("Commands", "packages/cli/src/commands", [
    "`azimuth --help` lists the commands, and `azimuth COMMAND --help` describes one, with examples. In a " +
      "checkout, or a project that has [installed the package](../install.md), run them as `npx azimuth`. In a " +
      "checkout, `npm start`, `npm run stop` and `npm run reset` are the first three; put their options after `--`.",
    table(["Group", "Commands"], Object.entries(commandSet.groups).map(([title, names]) =>
      [title, names.map((name) => `[${name}](#${name})`).join(", ")])),
    "Options may stand before or after the command. An unknown option is an error. Under *Also*, a command lists " +
      "the [shared options](#shared-options) that it takes.",
    "`--version` prints the version. Output is coloured on a terminal, unless `NO_COLOR` is set.",
    "The exit code is 0 for success, 1 for a failure, and 2 for an invalid command line or an unusable data " +
      "directory (1 under `npm start`, `npm run stop` and `npm run reset`). `explore` and `drill run` list their own.",
    ...Object.entries(commandSet.groups).flatMap(([title, names]) => [`## ${title}`, ...names.flatMap(sectionOf)]),
    "## Shared options",
    rowTable("Option", [...rowsOf(commandSet.commonFlags), ...sharedRows.values()]),
  ]);
}

function sectionOf(name: string): readonly string[] {
  const parent = commandSet.parents.find((each) => each.name === name);
  if (faultCommands.has(name)) {
    const command = findCommand(commandSet, name)!;
    return [`### ${name}`, `${code(usageOf(command))} injects the fault [${code(name)}](faults.md#${name}).`];
  }
  if (parent === undefined) return [`### ${name}`, ...commandBlocks(findCommand(commandSet, name)!)];
  const commands = subcommandsOf(commandSet, name);
  const opening = [`### ${name}`, prose(`${parent.summary}. ${parent.details}`)];
  // The fault reference describes each kind in full.
  if (name === "fault") return opening;
  return [...opening, ...commands.flatMap((command) => [`#### ${command.name}`, ...commandBlocks(command)])];
}

function commandBlocks(command: CommandDefinition): readonly string[] {
  const rows = ownRows(command);
  const isShared = (row: HelpRow): boolean => sharedRows.get(flagOf(row))?.[1] === row[1];
  const others = [
    ...rows.filter(isShared).map((row) => code(flagOf(row))),
    ...Object.keys(commandSet.commonFlags).filter((name) => name in command.flags).map((name) => code(`--${name}`)),
    ...(takesStartOptions(command) ? ["the [start options](options.md)"] : []),
  ];
  return [
    code(usageOf(command).replace(" [options]", "")),
    prose(`${command.summary}. ${command.details ?? ""}`.trimEnd()),
    rowTable("Argument", [
      ...(command.arguments ?? []).map(({ name, description }): HelpRow => [name, description]),
      ...rows.filter((row) => !isShared(row)),
    ]),
    others.length === 0 ? "" : `Also: ${others.join(", ")}.`,
  ];
}

/** Returns, by flag, the description that most commands give it, if at least two do. */
function findSharedRows(): ReadonlyMap<string, HelpRow> {
  const rows = Object.values(commandSet.groups).flat().filter((name) => name !== "fault" && !faultCommands.has(name))
    .flatMap((name) => findCommand(commandSet, name) ?? subcommandsOf(commandSet, name)).flatMap(ownRows);
  const repeated = [...Map.groupBy(rows, (row) => row.join(" ")).values()].filter(({ length }) => length > 1);
  // The most frequent description of a flag comes last, and so replaces the others.
  const sorted = repeated.toSorted((one, other) => one.length - other.length).map((equal) => equal[0]!);
  const rowsByFlag = new Map(sorted.map((row) => [flagOf(row), row]));
  return new Map([...rowsByFlag].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Omits the common flags, and the start options unless the command gives them another meaning or default. */
function ownRows(command: CommandDefinition): readonly HelpRow[] {
  const isStart = takesStartOptions(command);
  return rowsOf(Object.fromEntries(Object.entries(command.flags)
    .filter(([name, flag]) => !(name in commandSet.commonFlags) && !(isStart && flag === optionFlags[name]))));
}

function takesStartOptions({ flags }: CommandDefinition): boolean {
  return Object.keys(optionFlags).every((name) => name in flags);
}

function rowsOf(flags: Flags): readonly HelpRow[] {
  return [...flagSections(flags).values()].flat();
}

function flagOf([term]: HelpRow): string {
  return /--[\w-]+/.exec(term)![0];
}

function rowTable(head: string, rows: readonly HelpRow[]): string {
  return table([head, "Description"], rows.map(([term, description]) => [code(term), prose(description)]));
}
