// Stands in for @types/node where the package is checked: what Node 18 has, and what the build supplies beyond that.
/// <reference path="../../../../node_modules/node-18-types/index.d.ts" />

interface ImportMeta {
  readonly dirname: string;
}

declare module "node:crypto" {
  function hash(
    algorithm: string,
    data: string | NodeJS.ArrayBufferView,
    encoding?: "hex" | "base64" | "binary",
  ): string;
  function hash(algorithm: string, data: string | NodeJS.ArrayBufferView, encoding: "buffer"): Buffer;
}

declare module "dns" {
  interface LookupOptions {
    /** An option that Node 18 ignores. */
    order?: "ipv4first" | "ipv6first" | "verbatim";
  }
}

declare module "node:util" {
  function parseEnv(content: string): NodeJS.Dict<string>;
}

declare module "node:zlib" {
  import type { Transform } from "node:stream";

  function crc32(data: string | NodeJS.ArrayBufferView, checksum?: number): number;
  /** Undefined before Node 22.15. */
  const createZstdCompress: (() => Transform) | undefined;
  const createZstdDecompress: (() => Transform) | undefined;
}
