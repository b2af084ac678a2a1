// Generates the members of the schema `Fault` in docs/reference/control-api.yaml from the fault catalog. The rest of
// that file is written by hand, and is kept as it is.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { catalogEntries } from "@azimuth/faults/catalog.ts";
import type { Parameter } from "@azimuth/faults/fault-definition.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import { stringify } from "yaml";
import { root } from "../source-files.ts";

export const controlApiPath = "docs/reference/control-api.yaml";

const indentation = " ".repeat(8);
const firstLine = `${indentation}# \`npm run docs\` generates these members from packages/faults/src/catalog.ts.\n`;
const nextLine = "      examples:\n";

/** The descriptions of the parameters whose help differs between kinds. */
const descriptionByName: Readonly<Record<string, string>> = {
  target: 'A process, a zone, a region, or "leader of TABLE".',
  from: "The other side of a network or replication fault.",
  ms: "The delay, offset or lag.",
  key: "The partition key's value: a string, a number in digits, or base64.",
};

export function controlApiFile(): string {
  const text = readFileSync(join(root, controlApiPath), "utf8");
  const start = text.indexOf(firstLine);
  const end = text.indexOf(nextLine, start);
  assert(start >= 0 && end >= 0, `${controlApiPath} marks its generated part`);
  const lines = Object.entries(faultMembers()).map(([name, schema]) => {
    const value = stringify(schema, { collectionStyle: "flow", flowCollectionPadding: false, lineWidth: 0 });
    return `${indentation}${name}: ${value}`;
  });
  return text.slice(0, start) + firstLine + lines.join("") + text.slice(end);
}

function faultMembers(): Readonly<Record<string, object>> {
  const declared = catalogEntries.flatMap(({ parameters }) => Object.entries(parameters));
  const parameters = [...Map.groupBy(declared, ([name]) => name)].map(([name, entries]) => [
    name,
    schemaOf(
      name,
      entries.map(([, parameter]) => parameter),
    ),
  ]);
  return {
    kind: { enum: catalogEntries.map(({ name }) => name) },
    forMs: { type: "number", description: "The time after which the fault ends by itself." },
    ...Object.fromEntries(parameters),
  };
}

/** Returns a schema that admits the values of a parameter in every kind that has it. */
function schemaOf(name: string, parameters: readonly Parameter[]): object {
  const [first] = parameters as readonly [Parameter];
  const description = parameters.every(({ help }) => help === first.help) ? first.help : descriptionByName[name];
  switch (first.type) {
    case "choice": {
      const choices = parameters.flatMap((parameter) => (parameter.type === "choice" ? parameter.choices : []));
      return { enum: [...new Set(choices.map((choice) => choice.name))], description };
    }
    case "integer": {
      const ranges = parameters.filter((parameter) => "min" in parameter);
      const minimum = Math.min(...ranges.map(({ min }) => min));
      return { type: "integer", minimum, maximum: Math.max(...ranges.map(({ max }) => max)), description };
    }
    case "target":
      return { type: "string", description };
    case "string":
    case "number":
    case "boolean":
      return { type: first.type, description };
  }
}
