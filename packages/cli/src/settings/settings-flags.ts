// Declares the flags that select the settings file, and finds that file. This module is loaded by every command, so it
// does not import the YAML parser.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../command-error.ts";
import type { CommandDefinition, FlagValues } from "../parser/definition.ts";

export const settingsFileNames = ["azimuth.yaml", "azimuth.yml"] as const;

/** The path of the JSON schema in a checkout and in the npm package. */
export const settingsSchemaPath = "azimuth.schema.json";

const section = "Settings file";

const settingsFlags = {
  config: { section, value: "FILE", description: "Read defaults for these options from FILE (default: azimuth.yaml)" },
  "no-config": { section, description: "Ignore azimuth.yaml" },
} as const;

/** Returns a command that also reads the settings file. */
export function withSettings<Input>(command: CommandDefinition<Input>): CommandDefinition<Input> {
  return { ...command, flags: { ...command.flags, ...settingsFlags } };
}

export function readsSettings(command: CommandDefinition): boolean {
  return command.flags["config"] === settingsFlags.config;
}

/** Returns the path of the settings file as the user would type it in `folder`, or undefined if there is none. */
export function findSettingsFile(folder: string, flags: FlagValues<typeof settingsFlags>): string | undefined {
  if (flags["no-config"] && flags.config !== undefined) throw new UsageError("Give --config or --no-config, not both");
  if (flags["no-config"] || flags.config !== undefined) return flags.config;
  const found = settingsFileNames.filter((name) => existsSync(join(folder, name)));
  if (found.length > 1) throw new UsageError(`This folder has both ${found.join(" and ")}; keep one of them`);
  return found[0];
}
