// Reads a table's auto scaling from the output of `aws application-autoscaling describe-scalable-targets` and
// `describe-scaling-policies`, because that of describe-table has none.
import { isJson, type Json } from "@azimuth/harness/data/item.ts";
import type { ScalingSetup } from "@azimuth/harness/tables/capacity-facts.ts";
import {
  isScaleOutSuspended, scaledUnitsOf, scalingSetup, trackingMember,
} from "@azimuth/harness/tables/table-capacity.ts";
import { valueAt } from "@azimuth/harness/tables/table-setup.ts";
import { FileProblem } from "@azimuth/transfer/file-problem.ts";
import { ExperimentError } from "../plan/experiment-error.ts";
import type { InputFiles } from "./input-files.ts";
import { parseObject } from "./metric-json.ts";

export function readScalingFiles(paths: readonly string[], table: string, files: InputFiles): readonly ScalingSetup[] {
  const documents = paths.map((path) => {
    try {
      return parseObject(files.text(path));
    } catch (error) {
      throw error instanceof FileProblem ? new ExperimentError(`${path}: ${error.forFile}`) : error;
    }
  });
  const targets = listIn(documents, "ScalableTargets", "describe-scalable-targets");
  const policies = listIn(documents, "ScalingPolicies", "describe-scaling-policies");
  return targets.flatMap((target) => {
    const read = (...path: readonly string[]): unknown => valueAt(target, ...path);
    const units = scaledUnitsOf(read);
    const policy =
      policies.find((each) => ["ResourceId", "ScalableDimension"].every((member) => each[member] === target[member]));
    if (units?.table !== table || policy === undefined || isScaleOutSuspended(read)) return [];
    const setup = scalingSetup(units, read, policy[trackingMember]);
    if (setup !== undefined) return setup;
    throw new ExperimentError(`table.scaling has no valid capacities or target value for ${target["ResourceId"]}`);
  });
}

function listIn(documents: readonly Json[], member: string, command: string): readonly Json[] {
  const lists = documents.map((document) => document[member]).filter(Array.isArray);
  if (lists.length > 0) return lists.flat().filter(isJson);
  throw new ExperimentError(`table.scaling needs the output of \`aws application-autoscaling ${command}\``);
}
