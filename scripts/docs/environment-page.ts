// Generates docs/reference/environment.md from the table of variables and the table of start options.
import { clusterOptions } from "@azimuth/operator/options.ts";
import { variableSections } from "./environment-variables.ts";
import { code, page, prose, table } from "./markdown.ts";

const processNames = { "storage-node": "nodes", "request-router": "routers" };

export function environmentPage(): string {
  return page("Environment variables", "scripts/docs/environment-variables.ts", [
    "The variables of the test suite are in [testing](../internals/testing.md).",
    ...variableSections.flatMap(({ title, introduction, variables }) => [
      `## ${title}`, prose(introduction),
      table(["Variable", "Description"], Object.entries(variables).map(([name, text]) => [code(name), prose(text)])),
    ]),
    "## Start options",
    "Nodes and routers read a [start option](options.md) from its variable when they are not given the flag. This " +
      "is for containers and for processes started by hand; give `azimuth start` the flags. A switch is `1` or `0`, " +
      "and the entries of a repeatable option are separated by commas.",
    table(["Variable", "Flag", "Read by"], clusterOptions.flatMap(({ variable, flag, processes }) =>
      variable === undefined ? []
        : [[code(variable), code(`--${flag}`), processes.map((kind) => processNames[kind]).join(", ")]])),
  ]);
}
