// Joins the requests of an experiment's runs into NAME.requests.csv. Each worker writes its run to a temporary file, so
// the memory holds one run at a time, and the order does not depend on the number of workers.
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { makeTemporaryFolder } from "@azimuth/foundation/disk/real-temporary-folder.ts";
import { csvOf } from "@azimuth/experiments/report/results-csv.ts";
import type { AnyResults } from "@azimuth/experiments/report/results.ts";
import { requestColumns } from "@azimuth/runs/record/requests-csv.ts";
import type { PlannedRun } from "@azimuth/runs/sweep/plan-runs.ts";
import type { CommandContext } from "../context.ts";
import { writeParts } from "../drills/report-files.ts";

export class RequestsFile {
  readonly #folder = makeTemporaryFolder("azimuth-requests-");

  constructor() {
    process.once("exit", () => rmSync(this.#folder, { recursive: true, force: true }));
  }

  readonly partOf = ({ point, repeat }: PlannedRun): string => join(this.#folder, `${point}-${repeat}`);

  /** `path` has no extension. */
  write(context: CommandContext, path: string, results: AnyResults): void {
    writeParts(context, `${path}.requests.csv`, this.#parts(results));
  }

  *#parts(results: AnyResults): Generator<string> {
    const [head, ...prefixes] = csvOf(results, requestColumns, () => [[]]).split("\n");
    yield `${head}\n`;
    for (const [position, run] of results.runs.entries()) {
      const lines = existsSync(this.partOf(run)) ? readFileSync(this.partOf(run), "utf8").split("\n") : [];
      const rows = lines.filter(Boolean).map((line) => `${prefixes[position]},${line}\n`);
      yield rows.join("");
    }
  }
}
