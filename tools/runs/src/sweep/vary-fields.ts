// Reads `vary` and the list of `variants`, for drills and the capacity model. A varied value is written into a copy of
// the file, which is then read again, so it is validated like any other and an error has its line.
import { isMap, isScalar, isSeq, type YAMLMap } from "yaml";
import { keysOf } from "../file/field-names.ts";
import { readText, type Fields } from "../file/yaml-fields.ts";

/** One value of one varied field. */
interface Setting {
  readonly path: readonly (string | number)[];
  readonly key: unknown;
  readonly value: unknown;
  readonly text: string;
}

export const variantsMax = 8;
/** The limit for a file with random faults. */
export const searchRepeatMax = 1_000;
const variablesMax = 2;
const valuesMax = 16;

/** Returns why a field cannot be varied, if it cannot. */
export type PathCheck = (path: Setting["path"], root: YAMLMap) => string | undefined;

/** Returns the names of the variables, and a copy of the file for each combination of the values. */
export function variedCopies(
  vary: Fields,
  root: YAMLMap,
  check: PathCheck,
): {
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
  const copies = combinations.map((settings) => ({
    texts: settings.map(({ text }) => text),
    copy: withSettings(root, settings),
  }));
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

/** Checks the number and the names of a file's variants, and reads each with `read`. */
export function readVariants<Read>(drill: Fields, read: (fields: Fields, name: string, node: YAMLMap) => Read): Read[] {
  const nodes = drill.list("variants");
  if (nodes.length < 2 || nodes.length > variantsMax) {
    throw drill.error("variants", `a drill has 2 to ${variantsMax} variants, not ${nodes.length}`);
  }
  const names = new Set<string>();
  return nodes.map((node) => {
    const fields = drill.member(node, "a variant");
    const name = fields.require("name", "a string", () => readText(writtenText(fields.node("name"))));
    if (names.has(name)) throw fields.error("name", `two variants have the name ${JSON.stringify(name)}`);
    names.add(name);
    return read(fields, name, node as YAMLMap);
  });
}

/** Returns a scalar as it is written, so that 1.0 and 007 keep their digits. */
export function writtenText(node: unknown): string | undefined {
  return isScalar(node) ? (node.source ?? String(node.value)) : undefined;
}
