// Derives the inputs of the Experiments page from an experiment's file. An input is a range of the text, which the page
// replaces, so the file keeps its comments and its line numbers. Only `azimuth simulate` validates the values.
import { keysOf, labelOf } from "@azimuth/runs/file/field-names.ts";
import { fieldWordsOf } from "@azimuth/runs/file/field-words.ts";
import { excessOfYaml } from "@azimuth/runs/file/yaml-limits.ts";
import { isMap, isNode, isSeq, parseDocument } from "yaml";

export interface ExperimentForm {
  /** The name and the description in the file; empty if it has none. */
  readonly name: string;
  readonly question: string;
  readonly fields: readonly FormField[];
}

export interface FormField {
  readonly group: string;
  readonly label: string;
  /** The offsets of the value in the text. Those of a list exclude its brackets. */
  readonly from: number;
  readonly to: number;
}

const fieldsMax = 100;
const runFields = ["repeat", "seed", "duration", "steady", "recovery"];

/** Returns no fields for a text that is not a YAML mapping, and none for a value of several lines. */
export function readForm(text: string): ExperimentForm {
  const document = excessOfYaml(text) === undefined ? parseDocument(text, { logLevel: "error" }) : undefined;
  const root = document?.errors.length === 0 ? document.contents : undefined;
  if (!isMap(root)) return { name: "", question: "", fields: [] };
  const varied = entriesOf(root.get("vary"));
  const variedPaths = new Set(varied.map(([name]) => keysOf(name).join(".")));
  const fixedAt = (...path: readonly (string | number)[]): readonly Entry[] =>
    entriesOf(root.getIn(path)).filter(([name]) => !variedPaths.has([...path, name].join(".")));
  const fieldWords = fieldWordsOf(root);
  const group = (title: string, entries: readonly Entry[]): readonly FormField[] =>
    entries.flatMap(([name, node]) => {
      const range = rangeOf(node, text);
      const isDrift =
        name === "percent" && entries.some(([field, value]) => field === "fault" && String(value) === "clock-drift");
      const label = isDrift ? "Clock drift (%)" : labelOf(name, fieldWords);
      return range === undefined ? [] : [{ group: title, label, ...range }];
    });
  const numbered = (title: string, name: string): readonly FormField[] => {
    const list: unknown = root.get(name);
    return (isSeq(list) ? list.items : []).flatMap((_, index) => group(`${title} ${index + 1}`, fixedAt(name, index)));
  };
  // The console runs only shipped scripts, so the path is no input.
  const ofLoad = fixedAt("load").filter(([name]) => name !== "script" && name !== "params");
  const params = fixedAt("load", "params").map(([name, node]): Entry => [`load.params.${name}`, node]);
  const fields = [
    ...group("Values to compare", varied),
    ...group("Cluster", fixedAt("cluster")),
    ...group("Load", ofLoad),
    ...group("Parameters of the script", params),
    ...numbered("Load", "load"),
    ...numbered("Step", "steps"),
    ...group("Table", fixedAt("table")),
    ...group("Values of the keys", fixedAt("keys")),
    ...group(
      "Runs",
      entriesOf(root).filter(([name]) => runFields.includes(name)),
    ),
  ];
  const textAt = (field: string): string => {
    const value: unknown = root.get(field);
    // The encoding replaces a lone surrogate, which no URL can hold.
    return typeof value === "string" || typeof value === "number" ? Buffer.from(String(value)).toString() : "";
  };
  return { name: textAt("name"), question: textAt("description"), fields: fields.slice(0, fieldsMax) };
}

type Entry = readonly [name: string, node: unknown];

function entriesOf(node: unknown): readonly Entry[] {
  return isMap(node) ? node.items.map(({ key, value }) => [String(key), value]) : [];
}

function rangeOf(node: unknown, text: string): Pick<FormField, "from" | "to"> | undefined {
  const [from = 0, to = 0] = (isNode(node) && node.range) || [];
  if (from === to || text.slice(from, to).includes("\n")) return undefined;
  return isSeq(node) && node.flow === true ? { from: from + 1, to: to - 1 } : { from, to };
}
