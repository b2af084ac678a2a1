// The parsed input of `azimuth export` and `azimuth import`.
import type { AttributeType, KeyType } from "@azimuth/model/attribute-value.ts";
import type { Apostrophes } from "@azimuth/transfer/csv/apostrophe-guess.ts";
import type { DecimalMark } from "@azimuth/transfer/csv/cell-numbers.ts";
import type { Format } from "@azimuth/transfer/formats.ts";
import type { Where } from "../where.ts";

export interface ExportCommand {
  readonly kind: "export-table";
  readonly table: string;
  /** A path, or "-" for standard output or input. */
  readonly file: string;
  readonly format: Format | undefined;
  readonly separator: string | undefined;
  readonly decimalMark: DecimalMark | undefined;
  /** Whether an existing file is replaced. */
  readonly force: boolean;
  readonly where: Where;
}

export interface KeyAttributeSpec {
  readonly name: string;
  /** The declared type; undefined to infer it from the file. */
  readonly type: KeyType | undefined;
}

export interface ImportCommand extends Omit<ExportCommand, "kind" | "force"> {
  readonly kind: "import-table";
  /** The partition key and sort key of the table to create; empty if the table exists. */
  readonly key: readonly KeyAttributeSpec[];
  readonly types: ReadonlyMap<string, AttributeType>;
  readonly allText: boolean;
  readonly apostrophes?: Apostrophes;
  readonly encoding: string | undefined;
  /** The table to read from a request file or a NoSQL Workbench model. */
  readonly fromTable?: string;
  /** The number of rows at the start of the file that an earlier import has handled. */
  readonly skip?: number;
}
