// Reads `vary` of a drill file, and turns each combination of its values into a variant. A value is written into a copy
// of the file, which is then read again, so it is validated like any other and an error has its line.
import { isMap, isScalar, isSeq, type YAMLMap } from "yaml";
import type { Drill, Variant } from "../drill.ts";
import { keysOf } from "./field-names.ts";
import type { Fields } from "./yaml-fields.ts";

/** One value of one varied field. */
interface Setting {
  readonly path: readonly (string | number)[];
  readonly key: unknown;
  readonly value: unknown;
  readonly text: string;
}

const variablesMax = 2;
const valuesMax = 16;

/** `read` reads a changed copy of `root`, the file's top mapping. The file itself may lack a value that is varied. */
export function readVariedDrill(vary: Fields, root: YAMLMap, read: (root: YAMLMap) => Drill): Drill {
  const { varied, copies } = variedCopies(vary, root, problemOfPath);
  const points = copies.map(({ texts, copy }) => ({ texts, drill: read(copy) }));
  const variants = points.flatMap(({ texts, drill }) => variantsAt(drill, texts));
  return { ...points[0]?.drill as Drill, variants, varied };
}

/** Returns why a field cannot be varied, if it cannot. */
export type PathCheck = (path: Setting["path"], root: YAMLMap) => string | undefined;

/** Returns the names of the variables, and a copy of the file for each combination of the values. */
export function variedCopies(vary: Fields, root: YAMLMap, check: PathCheck): {
  readonly varied: readonly string[];
  readonly copies: readonly { readonly texts: readonly string[]; readonly copy: YAMLMap }[];
} {
  const names = vary.names();
  const varied = root.has("variants") ? [...names, "variant"] : names;
  if (names.length === 0 || varied.length > variablesMax) {
    throw vary.error(names.at(-1) ?? "", 'vary takes one or two fields, and "variants" count as one');
  }
  const [first = [], second] = names.map((name) => readSettings(vary, name, root, check));
  const [onePath = [], otherPath] = names.map(pathOf);
  if (otherPath !== undefined && overlaps(onePath, otherPath)) {
    throw vary.error(names[1] as string, `${names.join(" and ")} vary the same value`);
  }
  const combinations = first.flatMap((one) => second?.map((other) => [one, other]) ?? [[one]]);
  const copies = combinations
    .map((settings) => ({ texts: settings.map(({ text }) => text), copy: withSettings(root, settings) }));
  return { varied, copies };
}

function readSettings(vary: Fields, name: string, root: YAMLMap, check: PathCheck): readonly Setting[] {
  const path = pathOf(name);
  const problem = check(path, root) ?? conflictWithVariants(path, root);
  if (problem !== undefined) throw vary.error(name, `${name} cannot be varied: ${problem}`);
  const list = vary.node(name);
  const values = isSeq(list) ? list.items : [];
  const texts = values.filter(isScalar).map((value) => value.source ?? String(value.value));
  if (values.length === 0 || values.length > valuesMax || new Set(texts).size !== values.length) {
    throw vary.error(name, `${name} needs a list of up to ${valuesMax} different values, such as [1, 3, 5]`);
  }
  return values.filter(isScalar).map((value, position) => {
    // The key takes the value's place in the file, because errors name the line of a key.
    const key = Object.assign(value.clone(), { value: path.at(-1) });
    return { path, key, value, text: texts[position] as string };
  });
}

/** Keeps every key but a step's position as text. For a number, the YAML library would create a list of that length. */
function pathOf(name: string): Setting["path"] {
  const keys = keysOf(name);
  return keys.map((key, depth) => (keys[0] === "steps" && depth === 1 && /^\d+$/.test(key) ? Number(key) : key));
}

/** Returns whether the paths are equal, or one begins with the other. */
function overlaps(one: Setting["path"], other: Setting["path"]): boolean {
  return one.slice(0, other.length).every((key, depth) => key === other[depth]);
}

function problemOfPath(path: Setting["path"], root: YAMLMap): string | undefined {
  const [part] = path;
  const isOfRamp = part === "load" && path[1] === "kv" && path.length === 3;
  const isOfStep = part === "steps" && path.length === 3;
  if (!isOfRamp && !isOfStep && !((part === "cluster" || part === "load") && path.length === 2)) {
    return "name a field such as cluster.replicas, load.kv or steps.0.for";
  }
  const parent = root.getIn(path.slice(0, -1), true);
  if (isOfStep && !isMap(parent)) return "there is no such step, and positions count from 0";
  if (isOfRamp && !isMap(parent)) return "the load has no ramp";
  return parent === undefined || isMap(parent) ? undefined : `${part} must have fields`;
}

function conflictWithVariants(path: Setting["path"], root: YAMLMap): string | undefined {
  const variants: unknown = root.get("variants");
  const isOverridden = isSeq(variants) && variants.items.some((variant) => isMap(variant) && variant.hasIn(path));
  return isOverridden ? "a variant sets it too" : undefined;
}

function withSettings(root: YAMLMap, settings: readonly Setting[]): YAMLMap {
  const copy = root.clone() as YAMLMap;
  for (const { path, key, value } of settings) {
    // This creates a missing `cluster` or `load`.
    copy.setIn(path, 0);
    copy.deleteIn(path);
    (copy.getIn(path.slice(0, -1), true) as YAMLMap).add({ key, value });
  }
  return copy;
}

function variantsAt({ cluster, load, steps, nodeSteps, variants }: Drill, texts: readonly string[]): Variant[] {
  const common = { steps, ...(cluster && { cluster }), ...(load && { load }), ...(nodeSteps && { nodeSteps }) };
  return (variants ?? [undefined]).map((variant) => {
    const values = variant === undefined ? texts : [...texts, variant.name];
    return { ...common, ...variant, name: values.join(", "), values };
  });
}
