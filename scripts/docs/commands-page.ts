// Generates docs/reference/commands.md from the definitions of the commands.
import { commandSet } from "@azimuth/cli/commands/all-commands.ts";
import { optionFlags } from "@azimuth/cli/commands/cluster.ts";
import { findCommand, subcommandsOf, type CommandDefinition } from "@azimuth/cli/parser/definition.ts";
import { flagSections, usageOf, type HelpRow } from "@azimuth/cli/parser/help.ts";
import { code, page, prose, shellBlock, table } from "./markdown.ts";

export function commandsPage(): string {
  return page("Commands", "packages/cli/src/commands", [
    "`azimuth --help` lists the commands, and `azimuth COMMAND --help` describes one. In a checkout, or a project " +
      "that has [installed the package](../install.md), run them as `npx azimuth`. In a checkout, `npm start`, " +
      "`npm run stop` and `npm run reset` are the first three; put their options after `--`.",
    table(["Group", "Commands"], Object.entries(commandSet.groups).map(([title, names]) =>
      [title, names.map((name) => `[${name}](#${name})`).join(", ")])),
    "Options may stand before or after the command. An unknown option is an error. These options select the cluster:",
    rowTable("Option", [...flagSections(commandSet.commonFlags).values()].flat()),
    "`--version` prints the version. Output is coloured on a terminal, unless `NO_COLOR` is set.",
    "The exit code is 0 for success, 1 for a failure, and 2 for an invalid command line or an unusable data " +
      "directory (1 under `npm start`, `npm run stop` and `npm run reset`). `explore` and `drill run` list their own.",
    ...Object.entries(commandSet.groups).flatMap(([title, names]) => [`## ${title}`, ...names.flatMap(sectionOf)]),
  ]);
}

function sectionOf(name: string): readonly string[] {
  const parent = commandSet.parents.find((each) => each.name === name);
  if (parent === undefined) return [`### ${name}`, ...commandBlocks(findCommand(commandSet, name)!)];
  const commands = subcommandsOf(commandSet, name);
  const opening = [`### ${name}`, prose(`${parent.summary}. ${parent.details}`)];
  // The fault reference describes each kind in full.
  if (name === "fault") {
    return [...opening, rowTable("Example", commands.map(({ examples, summary }) => [examples[0]![0], summary]))];
  }
  return [...opening, ...commands.flatMap((command) => [`#### ${command.name}`, ...commandBlocks(command)])];
}

function commandBlocks(command: CommandDefinition): readonly string[] {
  const common = Object.keys(commandSet.commonFlags).filter((name) => name in command.flags);
  const isStart = Object.keys(optionFlags).every((name) => name in command.flags);
  // A start option is listed here only if the command gives it another meaning or default.
  const startFlags = Object.keys(optionFlags).filter((name) => command.flags[name] === optionFlags[name]);
  const elsewhere = [...common, ...(isStart ? startFlags : [])];
  const own = Object.fromEntries(Object.entries(command.flags).filter(([name]) => !elsewhere.includes(name)));
  const others = [...(isStart ? ["the [start options](options.md)"] : []), ...common.map((name) => code(`--${name}`))];
  return [
    code(usageOf(command)),
    prose(`${command.summary}. ${command.details ?? ""}`.trimEnd()),
    rowTable("Argument or option", [
      ...(command.arguments ?? []).map(({ name, description }): HelpRow => [name, description]),
      ...[...flagSections(own).values()].flat(),
    ]),
    others.length === 0 ? "" : `It also takes ${new Intl.ListFormat("en-GB").format(others)}.`,
    shellBlock(command.examples.map(([line, explanation]) => `${line}   # ${explanation}`)),
  ];
}

function rowTable(head: string, rows: readonly HelpRow[]): string {
  return table([head, "Description"], rows.map(([term, description]) => [code(term), prose(description)]));
}
