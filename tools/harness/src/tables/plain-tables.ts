// Reads tables that are written in the shapes of DynamoDB's API: the input of CreateTable, the output of DescribeTable,
// lists of them, and the `tables` of jest-dynamodb and jest-dynalite with their initial items.
import { isJson, type Json } from "../data/item.ts";
import { nodeAt, TemplateError, type Place, type SourceNode } from "../templates/document.ts";
import { describedCapacity } from "./table-capacity.ts";
import { tableSetup, valueAt, type ReadMember, type TableSetup } from "./table-setup.ts";
import { WrittenNumber } from "./written-numbers.ts";

/** DynamoDB's limit on the nesting of attributes. */
const attributeDepthMax = 32;

/** Returns the definitions in a file, or none if the file has another format. */
export function plainDefinitions(root: SourceNode): readonly SourceNode[] {
  const list = nodeAt(root, "tables") ?? nodeAt(root, "Tables") ?? root;
  const definitions = list.kind === "list" ? list.items : [list];
  const hasKey = (node: SourceNode): boolean =>
    nodeAt(nodeAt(node, "Table") ?? nodeAt(node, "TableDescription") ?? node, "KeySchema") !== undefined;
  return definitions.some(hasKey) ? definitions : [];
}

export function plainTable(place: Place, definition: unknown, isForCapacityModel = false): TableSetup {
  const description = valueAt(definition, "Table") ?? valueAt(definition, "TableDescription");
  const data = valueAt(definition, "data") ?? [];
  if (!Array.isArray(data) || !data.every(isItem)) throw new TemplateError(place, "data must be a list of items");
  const items = data.map((item) => marshalItem(place, item));
  const read: ReadMember = (...path) => valueAt(description, ...path) ?? valueAt(definition, ...path);
  return { ...tableSetup(place, read, items), ...(isForCapacityModel && { capacity: describedCapacity(read) }) };
}

export function isItem(value: unknown): value is Json {
  return isJson(value) && !(value instanceof WrittenNumber);
}

export function marshalItem(place: Place, item: Json): Json {
  return marshalEntries(place, Object.entries(item), 0);
}

function marshalEntries(place: Place, entries: readonly [string, unknown][], depth: number): Json {
  const defined = entries.filter(([, value]) => value !== undefined);
  return Object.fromEntries(defined.map(([name, value]) => [name, marshal(place, value, depth)]));
}

/** Converts a JavaScript value to an attribute value, as the SDKs' document clients do. */
function marshal(place: Place, value: unknown, depth: number): Json {
  if (depth > attributeDepthMax) {
    throw new TemplateError(place, `an item is nested deeper than the limit of ${attributeDepthMax} levels`);
  }
  if (value === null || value === undefined) return { NULL: true };
  if (typeof value === "string") return { S: value };
  if (typeof value === "boolean") return { BOOL: value };
  if (typeof value === "number" && mayBeRounded(value)) {
    throw new TemplateError(place, `an item's number ${value} may have lost digits; write it as a BigInt, as in 123n`);
  }
  if (typeof value !== "object" || value instanceof WrittenNumber) return { N: String(value) };
  if (value instanceof Uint8Array) return { B: Buffer.from(value).toString("base64") };
  if (value instanceof Date) throw new TemplateError(place, "an item has a Date; write it as a string or a number");
  if (Array.isArray(value)) return { L: value.map((each) => marshal(place, each, depth + 1)) };
  // Version 2 of the SDK has its own class for sets.
  const wrapped = valueAt(value, "wrapperName") === "Set" ? valueAt(value, "values") : undefined;
  const members = value instanceof Set ? [...value] : wrapped;
  if (Array.isArray(members))
    return marshalSet(
      place,
      members.map((each) => marshal(place, each, depth + 1)),
    );
  return { M: marshalEntries(place, value instanceof Map ? [...value] : Object.entries(value), depth + 1) };
}

/** Returns whether a script's number is too large for JavaScript to keep the digits that it was written with. */
function mayBeRounded(value: number): boolean {
  return Math.abs(value) > Number.MAX_SAFE_INTEGER && Number(value.toPrecision(15)) !== value;
}

function marshalSet(place: Place, members: readonly Json[]): Json {
  const type = ["S", "N", "B"].find((each) => members.every((member) => each in member));
  if (type === undefined) throw new TemplateError(place, "a set must have only strings, numbers or binary values");
  return { [`${type}S`]: members.map((member) => member[type]) };
}
