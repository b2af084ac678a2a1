// Turns each combination of the values in a drill's `vary` into a variant.
import { fieldWordsOf } from "@azimuth/runs/file/field-words.ts";
import type { Fields } from "@azimuth/runs/file/yaml-fields.ts";
import { variedCopies } from "@azimuth/runs/sweep/vary-fields.ts";
import { isMap, type YAMLMap } from "yaml";
import type { Drill, Variant } from "../drill.ts";

/** `read` reads a changed copy of `root`, the file's top mapping. The file itself may lack a value that is varied. */
export function readVariedDrill(vary: Fields, root: YAMLMap, read: (root: YAMLMap) => Drill): Drill {
  const { varied, copies } = variedCopies(vary, root, problemOfPath);
  const points = copies.map(({ texts, copy }) => ({ texts, drill: read(copy) }));
  const variants = points.flatMap(({ texts, drill }) => variantsAt(drill, texts));
  const fieldWords = fieldWordsOf(root);
  return { ...(points[0]?.drill as Drill), variants, varied, ...(fieldWords && { fieldWords }) };
}

function problemOfPath(path: readonly (string | number)[], root: YAMLMap): string | undefined {
  const [part] = path;
  const isOfRamp = part === "load" && (path[1] === "kv" || path[1] === "rate") && path.length === 3;
  const isOfParams = part === "load" && path[1] === "params" && path.length === 3;
  const isOfStep = part === "steps" && path.length === 3;
  if (!isOfRamp && !isOfParams && !isOfStep && !((part === "cluster" || part === "load") && path.length === 2)) {
    return "name a field such as cluster.replicas, load.kv or steps.0.for";
  }
  const parent = root.getIn(path.slice(0, -1), true);
  if (isOfStep && !isMap(parent)) return "there is no such step, and positions count from 0";
  if (isOfRamp && !isMap(parent)) return "the load has no ramp";
  return parent === undefined || isMap(parent) ? undefined : `${path.at(-2)} must have fields`;
}

function variantsAt(drill: Drill, texts: readonly string[]): Variant[] {
  const { cluster, load, steps, variants } = drill;
  const common = { steps, ...(cluster && { cluster }), ...(load && { load }) };
  return (variants ?? [undefined]).map((variant) => {
    const values = variant === undefined ? texts : [...texts, variant.name];
    const { simulatedSteps } = variant?.steps === undefined ? drill : variant;
    return { ...common, ...variant, ...(simulatedSteps && { simulatedSteps }), name: values.join(", "), values };
  });
}
