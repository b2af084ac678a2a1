// Tests the npm package's replacements for functions that Node 18 lacks: they behave as the newer Node's do,
// and are the ones that the type check assumes.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parseEnv } from "node:util";
import { crc32 } from "node:zlib";
import { root } from "../source-files.ts";

// The polyfills are plain JavaScript, which the build uses unchanged.
const older = async (name: string) =>
  (await import(join(root, "scripts", "package", `older-${name}.mjs`))) as Record<
    string,
    (...words: unknown[]) => unknown
  >;

test("checksums and hashes of the package on Node 18 are those of newer ones", async () => {
  const [{ olderCrc32 }, { olderHash }] = await Promise.all([older("zlib"), older("crypto")]);
  const bytes = Uint8Array.from({ length: 1000 }, (_, index) => (index * 7919) % 256);
  for (const data of ["", "Grüße", bytes]) {
    assert.equal(olderCrc32?.(data), crc32(data));
    assert.equal(olderCrc32?.(data, 0xdeadbeef), crc32(data, 0xdeadbeef));
    assert.equal(olderHash?.("sha256", data), hash("sha256", data));
    assert.deepEqual(olderHash?.("md5", data, "buffer"), hash("md5", data, "buffer"));
    assert.equal(olderHash?.("sha1", data, "base64"), hash("sha1", data, "base64"));
    assert.equal(olderHash?.("sha256", data, "binary"), hash("sha256", data, "binary"));
  }
});

test("the package on Node 18 reads a .env file as newer ones do", async () => {
  const { olderParseEnv } = await older("util");
  const text = [
    "# A=comment\nPLAIN=a b  # remark\nexport  SPACED = c=d\r\nEMPTY=\nHASH=e#f\nTWICE=1\nTWICE=2",
    `DOUBLE="g # h\\ni" # remark\nSINGLE='j\\n"k"'\nBACK=\`l'm\`\nLINES="n\no"\nOPEN="p\nLAST=q`,
  ].join("\n");
  assert.deepEqual(olderParseEnv?.(text), { ...parseEnv(text) });
});

test("every newer method that the type check allows is polyfilled on Node 18", () => {
  const supplied = readFileSync(join(root, "scripts", "package", "older-language.cjs"), "utf8");
  const { compilerOptions } = JSON.parse(readFileSync(join(root, "scripts", "package", "tsconfig.json"), "utf8")) as {
    readonly compilerOptions: { readonly lib: readonly string[] };
  };
  // The methods, keyed by the TypeScript library that declares them. Node 18 already has findLast.
  const methods: Readonly<Record<string, readonly string[]>> = {
    es2022: [],
    "es2023.array": ["array/to-reversed", "array/to-sorted", "array/to-spliced", "array/with"],
    "es2024.collection": ["map/group-by"],
    "es2024.object": ["object/group-by"],
    "es2024.promise": ["promise/with-resolvers"],
  };
  assert.deepEqual(compilerOptions.lib, Object.keys(methods));
  for (const name of Object.values(methods).flat()) assert.match(supplied, new RegExp(`core-js/es/${name}"`));
});
