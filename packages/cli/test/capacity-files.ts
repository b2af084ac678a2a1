// Plans and runs an experiment with `model: capacity` whose files are in a temporary folder.
import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import type { CapacityPoint } from "@azimuth/experiments/capacity-plan/plan-capacity.ts";
import { measureModel } from "@azimuth/experiments/capacity-report/measure-model.ts";
import { planSimulation } from "@azimuth/experiments/simulation.ts";
import { readExperiment } from "../src/experiments/experiment-files.ts";
import { inputFilesIn } from "../src/experiments/input-files.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-capacity-"));
after(() => rmSync(folder, { recursive: true, force: true }));

export async function plan(text: string, files: Record<string, string>) {
  const all = { ...files, "test.yaml": `name: test\nmodel: capacity\n${text}` };
  for (const [name, content] of Object.entries(all)) writeFileSync(join(folder, name), content);
  const { experiment } = await planSimulation(readExperiment(folder, "test.yaml").spec, {}, inputFilesIn(folder));
  return experiment.points[0] as CapacityPoint;
}

export const hash = (n: number | string) => createHash("sha256").update(String(n)).digest("hex").slice(0, 12);

export async function predict(text: string, files: Record<string, string>) {
  return resultOf(await plan(text, files));
}

/** Takes it as known that no recorded period had throttling, for the tests of other inputs. */
export async function predictUnthrottled(text: string, files: Record<string, string>) {
  const point = await plan(text, files);
  return resultOf({ ...point, premises: point.premises.filter(({ field }) => !field.includes("ThrottleEvents")) });
}

function resultOf(point: CapacityPoint) {
  const result = measureModel(point, 1);
  return { ...result, point, text: result.answer!.join("\n") };
}

export const jsonLines = (items: readonly object[]) => items.map((item) => JSON.stringify(item)).join("\n");
