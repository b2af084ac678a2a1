// Reads a list of steps that may also have operations, such as `{ node: drain, target: node-2 }`, and the steps that
// only a simulation has. A drill keeps the latter in a list of their own.
import { nodeChanges, type NodeChange } from "@azimuth/runs/cluster/node-steps.ts";
import { oneOf, quantity } from "@azimuth/runs/file/quantity-fields.ts";
import { readBoolean, readText, withoutUndefined, type Fields } from "@azimuth/runs/file/yaml-fields.ts";
import { withStartTimes, type Drill, type DrillStep } from "../drill.ts";
import { isSimulatedStep, readSimulatedStep } from "./simulated-step-fields.ts";

export type Schedule = Pick<Drill, "steps" | "simulatedSteps">;

const time = quantity("time", "0s", "60min");

export function readSchedule(list: readonly Fields[], readFaultStep: (fields: Fields) => DrillStep): Schedule {
  const read = (fields: Fields): DrillStep => (isNodeStep(fields) ? readNodeStep(fields) : readFaultStep(fields));
  if (!list.some(isSimulatedStep)) return { steps: list.map(read) };
  const written = list.map((fields) => (isSimulatedStep(fields) ? readSimulatedStep(fields) : read(fields)));
  const timed = withStartTimes(written);
  return {
    // A step that follows a simulated one needs its time, because the two are in different lists.
    steps: written.flatMap((step, at) => {
      if (!("fault" in step)) return [];
      return "fault" in (written[at - 1] ?? step) ? step : { ...step, atMs: timed[at]?.atMs };
    }),
    simulatedSteps: timed.filter((step) => "kind" in step),
  };
}

/** Returns the form of the `node` step that someone may have meant by a fault of this name. */
export function nodeStepFor(fault: string): string | undefined {
  const change = nodeChanges.find((each) => fault === each || fault === `${each}-node`);
  if (change === undefined) return undefined;
  const target = change === "rolling-restart" ? "" : `, target: ${change === "add" ? "az-1" : "node-2"}`;
  return `{ node: ${change}${target} }`;
}

function isNodeStep(fields: Fields): boolean {
  return fields.names().includes("node") && !fields.names().includes("fault");
}

function readNodeStep(fields: Fields): DrillStep {
  const atMs = time(fields, "at");
  const change = oneOf(...nodeChanges)(fields, "node");
  if (change === undefined) throw fields.error("node", `node must be one of ${nodeChanges.join(", ")}`);
  const target =
    change === "add" || change === "rolling-restart"
      ? fields.read("target", "a zone", readText)
      : fields.require("target", "a node or a zone", readText);
  const forMs = change === "stop" ? quantity("time", "1ms", "60min")(fields, "for") : undefined;
  if (change === "stop" && forMs === undefined) {
    throw fields.error("node", 'say how long the target stays stopped, such as "for: 10s"');
  }
  const isChecked = !["add", "undo", "lose"].includes(change);
  const fault: NodeChange = {
    kind: "node",
    change,
    ...(forMs !== undefined && { forMs }),
    ...withoutUndefined({
      target,
      count: change === "add" ? fields.whole("count", 1, 100) : undefined,
      withinMs: change === "lose" ? undefined : time(fields, "within"),
      force: isChecked ? fields.read("force", "true or false", readBoolean) : undefined,
    }),
  };
  fields.end();
  return { atMs, fault };
}
