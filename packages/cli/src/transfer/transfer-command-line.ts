// Parses the words after `azimuth export` and `azimuth import` for command-line.ts, into a command for
// transfer-commands.ts or into one sentence that says what is wrong with them.
import { isAttributeType } from "@azimuth/model/attribute-json.ts";
import type { AttributeType, KeyType } from "@azimuth/model/attribute-value.ts";
import type { DecimalMark } from "@azimuth/transfer/csv/cell-numbers.ts";
import { formats, type Format } from "@azimuth/transfer/formats.ts";
import type { Where } from "../where.ts";

export interface ExportCommand {
  readonly kind: "export-table";
  readonly table: string;
  /** "-" is the standard output. */
  readonly file: string;
  readonly format: Format | undefined;
  readonly separator: string | undefined;
  readonly decimalMark: DecimalMark | undefined;
  readonly where: Where;
}

export interface KeyAttributeSpec {
  readonly name: string;
  /** Undefined: as the file has it. */
  readonly type: KeyType | undefined;
}

export interface ImportCommand extends Omit<ExportCommand, "kind"> {
  readonly kind: "import-table";
  /** Partition key and sort key of the table to make; empty: the table is there. */
  readonly key: readonly KeyAttributeSpec[];
  readonly types: ReadonlyMap<string, AttributeType>;
  readonly allText: boolean;
  readonly encoding: string | undefined;
  /** Which table of a request file or a Workbench model is read. */
  readonly fromTable?: string;
}

export type TransferCommand = ExportCommand | ImportCommand;

export const transferVerbs: readonly string[] = ["export", "import"];

export const transferFlags = {
  format: { type: "string" }, separator: { type: "string" }, decimal: { type: "string" }, key: { type: "string" },
  types: { type: "string" }, "all-text": { type: "boolean" }, encoding: { type: "string" },
  "from-table": { type: "string" },
} as const;

const importFlags = ["key", "types", "all-text", "encoding", "from-table"];

export function isTransferCommand(command: { readonly kind: string }): command is TransferCommand {
  return command.kind === "export-table" || command.kind === "import-table";
}

/** Undefined when the verb is another one; a sentence when the words are wrong. */
export function parseTransferCommand(
  verb: string, names: readonly string[],
  { values, where }: { readonly values: Readonly<Record<string, unknown>>; readonly where: Where },
): TransferCommand | string | undefined {
  if (!transferVerbs.includes(verb)) {
    const flag = Object.keys(transferFlags).find((name) => name in values);
    return flag === undefined ? undefined : `--${flag} goes with export and import, not with ${verb}`;
  }
  const order = verb === "export" ? "export TABLE FILE" : "import FILE TABLE";
  const [first, second, ...more] = names;
  if (first === undefined || second === undefined || more.length > 0) return `Say what goes where: ${order}`;
  const text = (name: string): string | undefined => values[name] as string | undefined;
  const format = text("format");
  if (format !== undefined && !formats.includes(format as Format)) {
    return `--format is one of ${formats.join(", ")}, not ${format}`;
  }
  const separator = text("separator")?.replace(/^(\\t|tab)$/, "\t");
  if (separator !== undefined && !/^[^\w\s"'.-]$|^\t$/.test(separator)) {
    return `--separator is one sign, such as ';', or tab, not ${separator}`;
  }
  const decimal = text("decimal");
  if (decimal !== undefined && decimal !== "." && decimal !== ",") return `--decimal is . or ,, not ${decimal}`;
  const common = { format: format as Format | undefined, separator, decimalMark: decimal as DecimalMark, where };
  if (verb === "import") return importCommand({ ...common, file: first, table: second }, values);
  const wrong = importFlags.find((name) => name in values);
  if (wrong !== undefined) return `--${wrong} goes with import, not with export`;
  if (decimal === "," && (separator ?? ",") === ",") return "--decimal , needs another separator: --separator ';'";
  return { kind: "export-table", ...common, table: first, file: second };
}

function importCommand(
  common: Omit<ExportCommand, "kind">, values: Readonly<Record<string, unknown>>,
): ImportCommand | string {
  const { key, types, encoding, "from-table": fromTable } = values as Readonly<Record<string, string | undefined>>;
  const named = key === undefined ? [] : namesWithTypes(key);
  if (named.length > 2 || named.some(({ name, type }) => name === "" || !["S", "N", "B", undefined].includes(type))) {
    return `--key is the partition key and perhaps a sort key, each S, N or B: Artist:S,Year:N, not ${key}`;
  }
  const typed = types === undefined ? [] : namesWithTypes(types);
  const untyped = typed.find(({ type }) => type === undefined);
  if (untyped !== undefined) return `--types gives columns their types: Zip:S,Price:N, not ${types}`;
  return {
    kind: "import-table", ...common, key: named as readonly KeyAttributeSpec[],
    types: new Map(typed.map(({ name, type }) => [name, type as AttributeType])),
    allText: values["all-text"] === true, encoding, ...(fromTable === undefined ? {} : { fromTable }),
  };
}

function namesWithTypes(text: string): readonly { readonly name: string; readonly type: AttributeType | undefined }[] {
  return text.split(",").map((part) => {
    const [, name = "", type = ""] = /^(.*):([A-Z]+)$/.exec(part.trim()) ?? [];
    return isAttributeType(type) ? { name, type } : { name: part.trim(), type: undefined };
  });
}
