// Generates docs/reference/options.md from the table of start options.
import { clusterOptions, type ClusterOption } from "@azimuth/operator/options.ts";
import { code, page, prose, table } from "./markdown.ts";

export function optionsPage(): string {
  const tableOf = (group: ClusterOption["group"]): string => table(
    ["Flag", "Description", "Values", "Default", "`startCluster`"],
    clusterOptions.filter((option) => option.group === group).map(rowOf),
  );
  return page("Start options", "packages/operator/src/options.ts", [
    "Pass these options to `azimuth start`, to `npm start --`, or by the name in the last column to " +
      "[`startCluster`](../guides/package.md), which has a few defaults of its own. Options take effect when the " +
      "cluster starts: stop a running cluster first.",
    "An option that is *remembered* keeps its value when a later start omits it. Every other option returns to its " +
      "default. Processes that are started by hand or in containers also read " +
      "[environment variables](../internals/process-variables.md#start-options).",
    "## Common options", tableOf("common"),
    "## Advanced options", tableOf("advanced"),
  ]);
}

function rowOf(option: ClusterOption): readonly string[] {
  const { name, flag, help, remembered, negatedFlag, defaultText = "" } = option;
  const until = negatedFlag === undefined ? "" : ` until --${negatedFlag}`;
  const isBoolean = option.type === "boolean";
  return [
    code(isBoolean ? `--${flag}` : `--${flag} ${option.placeholder}`),
    prose(`${help}.${remembered ? ` Remembered${until}.` : ""}`),
    valuesOf(option), prose(defaultText), code(isBoolean ? `${name}: ${!option.default}` : name),
  ];
}

function valuesOf(option: ClusterOption): string {
  switch (option.type) {
    case "integer":
      return option.max === Number.MAX_SAFE_INTEGER ? `from ${option.min}` : `${option.min} to ${option.max}`;
    case "choice": return option.choices.map(code).join(", ");
    case "map": case "list": return "repeatable";
    case "boolean": case "string": return "";
  }
}
