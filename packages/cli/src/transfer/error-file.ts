// Writes the rows that `azimuth import` skips, with their reasons. The file is created with the first of them. It gets
// another name if the user has edited an earlier one, and a failure to write it does not end the import.
import { appendFileSync, copyFileSync } from "node:fs";
import {
  beginOutput,
  explainWriteError,
  firstWritable,
  isGenerated,
  type Output,
  type PendingOutput,
} from "@azimuth/foundation/disk/real-own-files.ts";
import type { ReadRow } from "@azimuth/transfer/read-row.ts";
import { counted } from "./progress.ts";

export type BadRow = Extract<ReadRow, { problem: string }>;

const bufferedLengthMax = 1 << 16;

export class ErrorFile {
  readonly #output: Output;
  readonly #isContinued: boolean;
  count = 0;
  #first: string | undefined;
  #buffered = "";
  #pending: PendingOutput | undefined;
  #failure: string | undefined;

  /** `path` has no extension. With `isContinued`, the rows of the interrupted import stay in the file. */
  constructor(path: string, { isContinued }: { readonly isContinued: boolean }) {
    this.#output = firstWritable(path, "jsonl");
    this.#isContinued = isContinued;
  }

  /** The sentences about the skipped rows, after a space; empty if there are none. */
  get summary(): string {
    if (this.#first === undefined) return "";
    const place = this.#failure ?? `All are in ${this.#output.path}.`;
    return ` ${counted(this.count, "row")} skipped, the first is ${this.#first}. ${place}`;
  }

  add({ place, problem, source }: BadRow): void {
    this.count++;
    this.#first ??= `${place}: ${problem.replace(/\.$/, "")}`;
    this.#buffered += `${JSON.stringify({ place, problem, source })}\n`;
    if (this.#buffered.length >= bufferedLengthMax) this.#flush({ isLast: false });
  }

  end(): void {
    if (this.count > 0) this.#flush({ isLast: true });
  }

  #flush({ isLast }: { readonly isLast: boolean }): void {
    const [text, { path }] = [this.#buffered, this.#output];
    this.#buffered = "";
    if (this.#failure !== undefined) return;
    try {
      if (this.#pending === undefined) {
        this.#pending = beginOutput(this.#output);
        if (this.#isContinued && isGenerated(path)) copyFileSync(path, this.#pending.draft);
      }
      appendFileSync(this.#pending.draft, text);
      if (isLast) this.#pending.finish();
    } catch (error) {
      this.#pending?.discard();
      this.#failure = (explainWriteError(this.#output, error) as Error).message;
    }
  }
}
