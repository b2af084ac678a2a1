// Generates and verifies the rows of the bulk benchmark. A row has about 220 bytes and is a function of its number, so
// nothing is stored to verify it.
import { hash } from "node:crypto";
import { createWriteStream, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { pipeline } from "node:stream/promises";
import { isDeepStrictEqual } from "node:util";
import { createGzip } from "node:zlib";
import { Verifier, type Item } from "../full-size/items.ts";

export type Format = "CSV" | "JSON";

const rowsPerChunk = 10_000;
/** A time to live that has passed, in seconds since 1970. */
const expires = String(Math.floor(Date.now() / 1000) - 3600);

/** `expires` is a number, except where ImportTable has read it from CSV. */
function itemOf(number: number, expiryType: "N" | "S"): Item {
  const id = String(number);
  return {
    id: { S: id },
    shelf: { S: `shelf-${number % 997}` },
    name: { S: `customer ${number}` },
    expires: expiryType === "N" ? { N: expires } : { S: expires },
    text: { S: `note ${hash("sha512", id)} ${hash("md5", id, "base64url")}` },
  };
}

export function csvLine(number: number): string {
  return Object.values(itemOf(number, "S"))
    .map(({ S }) => S)
    .join();
}

/** Writes plain CSV, or DynamoDB JSON that is compressed like an export. */
export async function writeRows(path: string, format: Format, rows: number): Promise<void> {
  mkdirSync(dirname(path), { recursive: true });
  if (format === "JSON") await pipeline(chunks(format, rows), createGzip(), createWriteStream(path));
  else await pipeline(chunks(format, rows), createWriteStream(path));
}

function* chunks(format: Format, rows: number): Generator<string> {
  const lineOf = format === "CSV" ? csvLine : (number: number) => JSON.stringify({ Item: itemOf(number, "N") });
  if (format === "CSV") yield `${Object.keys(itemOf(0, "S")).join()}\n`;
  for (let first = 0; first < rows; first += rowsPerChunk) {
    yield Array.from({ length: Math.min(rowsPerChunk, rows - first) }, (_, at) => `${lineOf(first + at)}\n`).join("");
  }
}

export function rowVerifier(rows: number, expiryType: "N" | "S" = "N"): Verifier {
  return new Verifier(rows, (item, number) => isDeepStrictEqual(item, itemOf(number, expiryType)));
}
