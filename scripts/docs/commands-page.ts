// Generates docs/reference/commands.md from the definitions of the commands. An option or an argument that several
// commands have with the same meaning is described once, here or on the page that it belongs to.
import { commandSet } from "@azimuth/cli/commands/all-commands.ts";
import { optionFlags } from "@azimuth/cli/commands/cluster.ts";
import { findCommand, subcommandsOf, type CommandDefinition, type Flags } from "@azimuth/cli/parser/definition.ts";
import { flagSections, usageOf, type HelpRow } from "@azimuth/cli/parser/help.ts";
import { code, page, prose, table } from "./markdown.ts";

/** The commands that only inject the fault of their name, which the fault reference describes. */
const faultCommands = new Set(["kill", "pause", "cut"]);
/** The links that replace the details of a command, because another page gives them in full. */
const linksByCommand: Readonly<Record<string, string>> = {
  init: "[what it looks for](settings.md#what-init-looks-for)",
  run: "[the launcher](launcher.md#azimuth-run)",
  serve: "[the launcher](launcher.md#azimuth-serve)",
  "drill run": "[drill files](drill-files.md) and [exit codes](verdicts.md#exit-codes-and-reports)",
  "drill compare": "[comparisons](comparisons.md#saved-reports)",
};

interface OptionSet {
  readonly name: string;
  /** The link to the page that describes `fieldFlags`. */
  readonly fields: string;
  readonly fieldFlags: readonly string[];
  readonly otherFlags: readonly string[];
}

/** The shared options that commands take together, and that the page lists under one name. */
const optionSets: readonly OptionSet[] = [
  {
    name: "Drill options",
    fields: "[fields of a drill file](drill-files.md)",
    fieldFlags: ["--setup", "--may-exit", "--seed", "--global-table", "--consistency"],
    otherFlags: ["--time-scale", "--skip", "--reports"],
  },
  {
    name: "Service options",
    fields: "[fields of a service and its traffic](services.md)",
    fieldFlags: ["--service", "--service-url", "--ready", "--request", "--verify", "--rate", "--traffic"],
    otherFlags: ["--service-from", "--allow-remote"],
  },
];
const defaultNote = / \(default: [^)]*\)$/;
const describedCommands = Object.values(commandSet.groups)
  .flat()
  .filter((name) => name !== "fault" && !faultCommands.has(name))
  .flatMap((name) => findCommand(commandSet, name) ?? subcommandsOf(commandSet, name));
const sharedRows = findSharedRows();
const sharedArguments = findSharedArguments();

export function commandsPage(): string {
  return page("Commands", "packages/cli/src/commands", [
    "`azimuth --help` lists the main commands, and `--help-all` lists every command, or every option of one. " +
      "`azimuth COMMAND --help` describes a command, with examples, and `azimuth --version` prints the version. In a " +
      "checkout, or a project that has [installed the package](../install.md), the command is `npx azimuth`. A " +
      "checkout also has `npm start`, `npm run stop` and `npm run reset`; put their options after `--`.",
    "Options may stand before or after the command. An unknown option is an error. Under *Also*, a command lists " +
      "its [shared options](#shared-options). That section also has the shared arguments.",
    "The exit code is 0 for success, 1 for a failure, and 2 for an invalid command line or an unusable data " +
      "directory (1 under `npm start`, `npm run stop` and `npm run reset`). Some commands list their own.",
    ...Object.entries(commandSet.groups).flatMap(([title, names]) => [`## ${title}`, ...names.flatMap(sectionOf)]),
    "## Shared options",
    rowTable("Argument", [
      ...sharedArguments.values(),
      ...rowsOf(commandSet.commonFlags),
      ...[...sharedRows.values()].filter((row) => !optionSets.flatMap(flagsOfSet).includes(flagOf(row))),
    ]),
    ...optionSets.flatMap(setBlocks),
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
  const link = linksByCommand[command.name];
  const shared = rows.filter(isShared).map(flagOf);
  const sets = optionSets.filter((set) => flagsOfSet(set).every((flag) => shared.includes(flag)));
  const startFlags = Object.keys(optionFlags).filter((name) => isStartOption(command, name));
  const others = [
    ...rows.filter((row) => isShared(row) && !sets.flatMap(flagsOfSet).includes(flagOf(row))).map(sharedMention),
    ...Object.keys(commandSet.commonFlags)
      .filter((name) => name in command.flags)
      .map((name) => code(`--${name}`)),
    ...sets.map(({ name }) => name.toLowerCase()).map((name) => `the [${name}](#${name.replace(" ", "-")})`),
    ...(takesStartOptions(command)
      ? ["the [start options](options.md)"]
      : startFlags.map((name) => `[${code(`--${name}`)}](options.md)`)),
  ];
  return [
    code(usageOf(command).replace(" [options]", "")),
    prose(`${command.summary}. ${link === undefined ? (command.details ?? "") : `See ${link}.`}`.trimEnd()),
    rowTable("Argument", [
      ...argumentRows(command).filter(([name, description]) => sharedArguments.get(name)?.[1] !== description),
      ...rows.filter((row) => !isShared(row)),
    ]),
    others.length === 0 ? "" : `Also: ${others.join(", ")}.`,
  ];
}

/** Tells whether the row differs from the shared row of its flag at most in the default. */
function isShared(row: HelpRow): boolean {
  const description = sharedRows.get(flagOf(row))?.[1];
  return (
    description === row[1] ||
    (defaultNote.test(row[1]) && description?.replace(defaultNote, "") === row[1].replace(defaultNote, ""))
  );
}

function sharedMention(row: HelpRow): string {
  const note = sharedRows.get(flagOf(row))![1] === row[1] ? "" : defaultNote.exec(row[1])![0];
  return `${code(flagOf(row))}${prose(note)}`;
}

function setBlocks({ name, fields, fieldFlags, otherFlags }: OptionSet): readonly string[] {
  const terms = fieldFlags
    .map((flag) => sharedRows.get(flag)!)
    .map(([term, description]) => `${code(term)}${description.endsWith("(repeatable)") ? " (repeatable)" : ""}`);
  return [
    `### ${name}`,
    `These options correspond to ${fields}: ${terms.join(", ")}. The others are:`,
    rowTable(
      "Option",
      otherFlags.map((flag) => sharedRows.get(flag)!),
    ),
  ];
}

function flagsOfSet({ fieldFlags, otherFlags }: OptionSet): readonly string[] {
  return [...fieldFlags, ...otherFlags];
}

/** Returns, by name, the arguments that are repeated, with the same description in most commands that have them. */
function findSharedArguments(): ReadonlyMap<string, HelpRow> {
  const rows = describedCommands.flatMap(argumentRows);
  const shared = [...Map.groupBy(rows, (row) => row.join(" ")).values()].filter(
    (equal) => equal.length > Math.max(1, rows.filter(([name]) => name === equal[0]![0]).length / 2),
  );
  return new Map(shared.map((equal) => [equal[0]![0], equal[0]!]));
}

function argumentRows(command: CommandDefinition): readonly HelpRow[] {
  return (command.arguments ?? []).map(({ name, description }) => [name, description]);
}

/** Returns, by flag, the description that most commands give it, if at least two do. */
function findSharedRows(): ReadonlyMap<string, HelpRow> {
  const rows = describedCommands.flatMap(ownRows);
  const repeated = [...Map.groupBy(rows, (row) => row.join(" ")).values()].filter(({ length }) => length > 1);
  // The most frequent description of a flag comes last, and so replaces the others.
  const sorted = repeated.toSorted((one, other) => one.length - other.length).map((equal) => equal[0]!);
  const rowsByFlag = new Map(sorted.map((row) => [flagOf(row), row]));
  return new Map([...rowsByFlag].sort(([one], [other]) => (one < other ? -1 : 1)));
}

/** Omits the common flags, and the start options unless the command gives them another meaning or default. */
function ownRows(command: CommandDefinition): readonly HelpRow[] {
  return rowsOf(
    Object.fromEntries(
      Object.entries(command.flags).filter(
        ([name]) => !(name in commandSet.commonFlags) && !isStartOption(command, name),
      ),
    ),
  );
}

function isStartOption({ flags }: CommandDefinition, name: string): boolean {
  return name in flags && flags[name]?.description === optionFlags[name]?.description;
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
  return table(
    [head, "Description"],
    rows.map(([term, description]) => [code(term), prose(description)]),
  );
}
