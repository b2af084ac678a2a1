// Gives the explanation of failed runs its workers, its files and its command lines.
import { dirname, relative, resolve, sep } from "node:path";
import type { Point } from "@azimuth/experiments/plan/experiment.ts";
import { settingsText } from "@azimuth/experiments/report/results.ts";
import type { RunResult } from "@azimuth/experiments/run/run-result.ts";
import type { ExplainDeps } from "@azimuth/experiments/search/explain-failures.ts";
import type { Simulation } from "@azimuth/experiments/simulation.ts";
import { firstWritable } from "@azimuth/foundation/disk/real-own-files.ts";
import { visible } from "@azimuth/harness/data/item.ts";
import type { CommandContext } from "../context.ts";
import { writeParts } from "../drills/report-files.ts";
import { performOne, type PoolOptions } from "./worker-pool.ts";

export interface ExplainOptions extends Pick<PoolOptions, "ending" | "isBackground"> {
  /** The experiment as the command names it, and the files of `--tables`. */
  readonly file: string;
  readonly tables: readonly string[];
  readonly source: string;
  /** The path of the reports, without an extension. */
  readonly path: string;
}

/** The console, for which the workers run in the background, keeps no files, so its commands name none. */
export function explainDeps(
  { invocation, print }: CommandContext,
  { experiment }: Simulation,
  options: ExplainOptions,
): ExplainDeps {
  const { file, source, path, isBackground: isConsole, ending } = options;
  const shown = (own: string): string => invocation.shown(resolve(invocation.folder, own));
  const tables = options.tables.map((own) => ` --tables ${shown(own)}`).join("");
  const lineOf = (own: string, flags = ""): string =>
    isConsole
      ? `azimuth simulate FILE${flags}`
      : invocation.line(`simulate ${shown(own)}${flags}${tables}`, invocation.defaultData);
  return {
    source,
    async perform(point, seed, { recordsCalls }) {
      const result = ending.isOver ? "" : await performOne({ point, seed, recordsCalls }, options);
      if (ending.isOver) return "stop";
      return typeof result === "string" ? "bug" : (result as RunResult);
    },
    scriptPathOf: ({ load }: Point) =>
      isConsole || load?.script?.path === undefined
        ? load?.script?.file
        : relative(dirname(path), load.script.path).replaceAll(sep, "/"),
    save(point, text) {
      // The user may have edited an earlier failure file, or kept it as a regression test.
      const output = firstWritable(`${path}.failure${experiment.points.length === 1 ? "" : `-${point + 1}`}`, "yaml");
      if (!isConsole) writeParts(output.path, [text]);
      return lineOf(output.path);
    },
    commandOf: (seed) => lineOf(file, ` --seed ${seed} --repeat 1`),
    onShrink: (run, faults) => print(`Shrinking the ${faults} faults of ${visible(settingsText(experiment, run))}.\n`),
  };
}
