// Gives the explanation of failed runs its workers, its files and its command lines.
import { dirname, relative, resolve, sep } from "node:path";
import type { Point } from "@azimuth/experiments/plan/experiment.ts";
import { settingsText } from "@azimuth/experiments/report/results.ts";
import type { RunResult } from "@azimuth/experiments/run/run-result.ts";
import type { ExplainDeps } from "@azimuth/experiments/search/explain-failures.ts";
import type { Simulation } from "@azimuth/experiments/simulation.ts";
import { firstWritable } from "@azimuth/foundation/disk/real-own-files.ts";
import { visible } from "@azimuth/foundation/text/words.ts";
import type { Ending } from "@azimuth/harness/sleep.ts";
import type { CommandContext } from "../context.ts";
import { writeFailureFile } from "../drills/report-files.ts";
import { projectSecrets } from "../project-secrets.ts";
import { withReferences } from "./secret-params.ts";
import type { WorkerPool } from "./worker-pool.ts";

export interface ExplainOptions {
  readonly pool: WorkerPool;
  readonly ending: Ending;
  readonly isConsole: boolean;
  /** The experiment as the command names it, and the files of `--tables`. */
  readonly file: string;
  readonly tables: readonly string[];
  readonly source: string;
  readonly sourcePath: string;
  /** The path of the reports, without an extension. */
  readonly path: string;
}

/** The console keeps no files, so its commands name none. */
export function explainDeps(context: CommandContext, { experiment }: Simulation, options: ExplainOptions): ExplainDeps {
  const { invocation, print } = context;
  const { file, source, sourcePath, path, isConsole, pool, ending } = options;
  const shown = (own: string): string => invocation.shown(resolve(invocation.folder, own));
  const tables = options.tables.map((own) => ` --tables ${shown(own)}`).join("");
  const lineOf = (own: string, flags = ""): string =>
    isConsole
      ? `azimuth simulate FILE${flags}`
      : invocation.line(`simulate ${shown(own)}${flags}${tables}`, invocation.defaultData);
  const fromReports = (own: string): string => relative(dirname(path), own).replaceAll(sep, "/");
  /** Whether the next traced run is that of a shrunk failure. */
  let hasShrunk = false;
  return {
    source: isConsole ? source : withReferences(source, fromReports(sourcePath), projectSecrets(context)),
    async perform(point, seed, records) {
      const run = () => pool.perform({ point, seed, records, isQuiet: true });
      const explainsShrunk = hasShrunk && records === "trace";
      if (explainsShrunk) hasShrunk = false;
      let result = ending.isOver ? "" : await run();
      if (ending.isOver) {
        if (!explainsShrunk) return "stop";
        print("The shrinking was stopped. One more run explains the failure, unless you press Ctrl-C again.\n");
        result = await run().finally(() => pool.close());
      }
      return typeof result === "string" ? "bug" : (result as RunResult);
    },
    scriptPathOf: ({ load }: Point) =>
      isConsole || load?.script?.path === undefined ? load?.script?.file : fromReports(load.script.path),
    save(point, text) {
      // The user may have edited an earlier failure file, or kept it as a regression test.
      const output = firstWritable(`${path}.failure${experiment.points.length === 1 ? "" : `-${point + 1}`}`, "yaml");
      if (!isConsole) writeFailureFile(context, path, output.path, text);
      return lineOf(output.path);
    },
    commandOf: (seed) => lineOf(file, ` --seed ${seed} --repeat 1`),
    onShrink(run, faults) {
      hasShrunk = true;
      print(`Shrinking the ${faults} faults of ${visible(settingsText(experiment, run))}.\n`);
    },
  };
}
