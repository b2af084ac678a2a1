// Declares the commands that move a table's items: export, import and replicate.
import { isAttributeType } from "@azimuth/model/attribute-json.ts";
import type { AttributeType } from "@azimuth/model/attribute-value.ts";
import { formats } from "@azimuth/transfer/formats.ts";
import { UsageError } from "../command-error.ts";
import type { CommandContext } from "../context.ts";
import { defineCommand, type FlagValues } from "../parser/definition.ts";
import type { ExportCommand, ImportCommand, KeyAttributeSpec } from "../transfer/transfer-input.ts";
import { parseWhere, whereFlags } from "./common.ts";

const fileFlags = {
  format: { value: "FORMAT", choices: formats, description: "The file format, if the file does not imply it" },
  separator: { value: "CHAR", description: "The CSV column separator, such as ';' or tab" },
  decimal: { value: "CHAR", description: "The CSV decimal mark: . or ," },
  ...whereFlags,
} as const;

export const exportTable = defineCommand({
  name: "export",
  summary: "Write a table to a CSV or JSON file",
  details: "See docs/guides/features.md#import-and-export.",
  arguments: [
    { name: "TABLE", description: "The table to read" },
    { name: "FILE", description: "A .csv, .jsonl or .json file, optionally with .gz or .zst; - is standard output" },
  ],
  flags: { force: { description: "Replace FILE if it exists" }, ...fileFlags },
  examples: [
    ["azimuth export Music music.csv", "Write a CSV file"],
    ["azimuth export Music music.jsonl.gz", "Write compressed JSON lines"],
  ],
  parse({ flags, args: [table = "", file = ""] }): ExportCommand {
    const options = parseFileOptions(flags);
    if (options.decimalMark === "," && (options.separator ?? ",") === ",") {
      throw new UsageError("--decimal , needs another separator: --separator ';'");
    }
    return { kind: "export-table", table, file, force: flags.force === true, ...options };
  },
  run: runTransfer,
});

export const importTable = defineCommand({
  name: "import",
  summary: "Load the items of a file into a table",
  details: "It exits with 1 if it is interrupted or a row is invalid. See docs/guides/features.md#import-and-export.",
  arguments: [
    { name: "FILE", description: "A file, or the folder of a DynamoDB export; - is standard input" },
    { name: "TABLE", description: "The table to write" },
  ],
  flags: {
    key: { value: "NAME[:TYPE],...", description: "Create the table with this partition key and optional sort key" },
    types: { value: "NAME:TYPE,...", description: "The types of CSV columns, such as Zip:S,Price:N" },
    "all-text": { description: "Read every CSV column without a declared type as a string" },
    apostrophes: {
      value: "ACTION",
      choices: ["keep", "remove"],
      description: "Whether to keep or remove the apostrophe of CSV cells such as '=1",
    },
    encoding: { value: "NAME", description: "The character encoding, such as windows-1252" },
    "from-table": { value: "NAME", description: "The table to read from a file that contains several" },
    skip: { value: "ROWS", description: "Continue an interrupted import after this many rows" },
    ...fileFlags,
  },
  examples: [
    ["azimuth import music.csv Music --key Artist,Year:N", "Create a table from a CSV file"],
    ["azimuth import music.jsonl Music", "Add items to an existing table"],
  ],
  parse({ flags, args: [file = "", table = ""] }): ImportCommand {
    const { "from-table": fromTable, apostrophes } = flags;
    if (apostrophes !== undefined && apostrophes !== "keep" && apostrophes !== "remove") {
      throw new UsageError(`--apostrophes is keep or remove, not ${apostrophes}`);
    }
    if (!/^\d{1,15}$/.test(flags.skip ?? "0")) throw new UsageError(`--skip is a number of rows, not ${flags.skip}`);
    return {
      kind: "import-table",
      table,
      file,
      ...parseFileOptions(flags),
      key: parseKey(flags.key),
      types: parseTypes(flags.types),
      allText: flags["all-text"] === true,
      encoding: flags.encoding,
      ...(apostrophes === undefined ? {} : { apostrophes }),
      ...(fromTable === undefined ? {} : { fromTable }),
      ...(flags.skip === undefined ? {} : { skip: Number(flags.skip) }),
    };
  },
  run: runTransfer,
});

export const replicate = defineCommand({
  name: "replicate",
  summary: "Keep a copy of a table in another cluster",
  details:
    "It copies the items, then follows the table's stream until Ctrl-C. For a URL, the access key is read " +
    "from AZIMUTH_TO_ACCESS_KEY_ID and AZIMUTH_TO_SECRET_ACCESS_KEY.",
  arguments: [{ name: "TABLE", description: "The table to copy" }],
  flags: {
    to: { value: "URL_OR_DIR", description: "An endpoint, or the data directory of a local cluster (required)" },
    once: { description: "Exit when the copy has caught up" },
    ...whereFlags,
  },
  examples: [["azimuth replicate Music --to ./other --once", "Bring the copy in a second local cluster up to date"]],
  parse({ flags, args: [table = ""] }) {
    if (flags.to === undefined) throw new UsageError("replicate needs --to with a URL or a cluster's data directory");
    return { kind: "replicate-table", table, to: flags.to, once: flags.once === true, where: parseWhere(flags) };
  },
  run: async (context, input) => (await import("../transfer/replicate-table.ts")).replicateTable(context, input),
});

function parseFileOptions(
  flags: FlagValues<typeof fileFlags>,
): Omit<ExportCommand, "force" | "kind" | "table" | "file"> {
  const format = formats.find((each) => each === flags.format);
  if (format !== flags.format) throw new UsageError(`--format is one of ${formats.join(", ")}, not ${flags.format}`);
  const separator = flags.separator?.replace(/^(\\t|tab)$/, "\t");
  if (separator !== undefined && !/^[^\w\s"'.-]$|^\t$/.test(separator)) {
    throw new UsageError(`--separator is one character, such as ';', or tab, not ${separator}`);
  }
  const { decimal: decimalMark } = flags;
  if (decimalMark !== undefined && decimalMark !== "." && decimalMark !== ",") {
    throw new UsageError(`--decimal is a point or a comma, not ${decimalMark}`);
  }
  return { format, separator, decimalMark, where: parseWhere(flags) };
}

function parseKey(text: string | undefined): readonly KeyAttributeSpec[] {
  const key = namesWithTypes(text);
  if (key.length > 2 || key.some(({ name, type }) => name === "" || !["S", "N", "B", undefined].includes(type))) {
    throw new UsageError(`--key is a partition key and an optional sort key, each S, N or B: Id:S,Year:N, not ${text}`);
  }
  return key as readonly KeyAttributeSpec[];
}

function parseTypes(text: string | undefined): ReadonlyMap<string, AttributeType> {
  return new Map(
    namesWithTypes(text).map(({ name, type }) => {
      if (type === undefined) throw new UsageError(`--types needs a type for each column: Zip:S,Price:N, not ${text}`);
      return [name, type];
    }),
  );
}

function namesWithTypes(text: string | undefined): readonly { name: string; type: AttributeType | undefined }[] {
  return (text?.split(",") ?? []).map((part) => {
    const [, name = "", type = ""] = /^(.*):([A-Z]+)$/.exec(part.trim()) ?? [];
    return isAttributeType(type) ? { name, type } : { name: part.trim(), type: undefined };
  });
}

async function runTransfer(context: CommandContext, command: ExportCommand | ImportCommand): Promise<number> {
  return (await import("../transfer/transfer-commands.ts")).runTransferCommand(context, command);
}
