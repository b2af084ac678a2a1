// Parses the words after `azimuth drill` (list, new NAME or run FILE) for command-line.ts, into a command for
// drill-commands.ts or into one sentence that says what is wrong with them.
import { seedMax } from "@azimuth/faults/catalog.ts";
import { isSeed } from "@azimuth/faults/parse-fault.ts";
import type { Where } from "../where.ts";

export type DrillCommand =
  | { readonly kind: "list-drills" }
  | { readonly kind: "new-drill"; readonly name: string }
  | {
    readonly kind: "run-drill";
    /** A path, or the name of a ready drill. */
    readonly file: string;
    /** Where the reports go; undefined: the default. */
    readonly reports: string | undefined;
    /** The application to run, in place of the drill's own load. */
    readonly run?: string | readonly string[];
    /** These replace the fields of the same name in the file. */
    readonly setup?: string;
    readonly seed?: number;
    readonly mayExit?: boolean;
    readonly where: Where;
  };

/** The flags of `drill run`, apart from --seed, which faults have too. */
export const drillFlags = {
  reports: { type: "string" }, setup: { type: "string" }, "may-exit": { type: "boolean" },
} as const;

type Values = Readonly<Record<string, unknown>>;

export function isDrillCommand(command: { readonly kind: string }): command is DrillCommand {
  return command.kind.endsWith("-drill") || command.kind === "list-drills";
}

/** Or a sentence on what is wrong. */
export function parseDrillCommand(
  [verb, ...names]: readonly string[], values: Values, where: Where,
): DrillCommand | string {
  const [name, ...more] = names;
  const flag = [...Object.keys(drillFlags), "seed"].find((each) => values[each] !== undefined);
  if (flag !== undefined && verb !== "run") return `--${flag} goes with drill run`;
  switch (verb) {
    case "list":
      return name === undefined ? { kind: "list-drills" } : "drill list takes no name; it shows all";
    case "new":
      if (name === undefined || more.length > 0) return "Say how the new drill's file is to be called: drill new NAME";
      return { kind: "new-drill", name };
    case "run":
      if (name === undefined || more.length > 0) {
        return "Say which drill to run: a file, or a name that drill list shows";
      }
      return runCommand(name, values, where);
    default:
      return "Say what to do: drill list, drill run FILE or drill new NAME (docs/guides/drills.md)";
  }
}

function runCommand(file: string, values: Values, where: Where): DrillCommand | string {
  const { reports, setup, seed, "may-exit": mayExit } = values as Readonly<Record<string, string | undefined>>;
  if (seed !== undefined && !isSeed(Number(seed || "?"))) return `--seed takes a whole number from 0 to ${seedMax}`;
  return {
    kind: "run-drill", file, reports, where,
    ...(setup === undefined ? {} : { setup }), ...(seed === undefined ? {} : { seed: Number(seed) }),
    ...(mayExit === undefined ? {} : { mayExit: true }),
  };
}
