// Tells whether this process waits for real work: a file, a compression or a cryptographic function. Virtual time must
// stand still meanwhile, or the figures would depend on the machine.
import crypto from "node:crypto";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import zlib from "node:zlib";

type AnyFunction = (...values: unknown[]) => unknown;

const fileRequests = /^(FSReq|CloseReq|FileHandle)/;

export function watchPendingWork(): () => boolean {
  let pending = 0;
  // Node.js lists its single requests for files, but no other work of its thread pool, such as that of `readFile`.
  const count = (owner: object, names: readonly string[]): void => {
    for (const name of names) {
      const apply = (target: AnyFunction, self: unknown, values: unknown[]): unknown => {
        const done = values.at(-1);
        const hasCallback = typeof done === "function";
        const counted = (...results: unknown[]): void => {
          pending--;
          (done as AnyFunction)(...results);
        };
        const result = target.apply(self, hasCallback ? values.with(-1, counted) : values);
        if (hasCallback || result instanceof Promise) pending++;
        return result instanceof Promise ? result.finally(() => pending--) : result;
      };
      const value = new Proxy(Reflect.get(owner, name) as AnyFunction, { apply });
      Object.defineProperty(owner, name, { value, configurable: true, writable: true });
    }
  };
  // All streams of zlib share this method.
  count(Object.getPrototypeOf(Object.getPrototypeOf(Reflect.get(zlib, "Gzip").prototype)) as object, ["_transform"]);
  count(zlib, asynchronousFunctions(zlib));
  for (const owner of [fs, fs.promises])
    count(
      owner,
      asynchronousFunctions(fs).filter((name) => name in fs.promises),
    );
  count(crypto, [
    "pbkdf2",
    "scrypt",
    "argon2",
    "hkdf",
    "sign",
    "verify",
    "generateKey",
    "generateKeyPair",
    "generatePrime",
    "checkPrime",
  ]);
  count(crypto.webcrypto.subtle, [
    "digest",
    "sign",
    "verify",
    "encrypt",
    "decrypt",
    "deriveBits",
    "deriveKey",
    "generateKey",
    "exportKey",
    "wrapKey",
    "unwrapKey",
  ]);
  count(Reflect.get(globalThis, "WebAssembly") as object, ["compile", "instantiate"]);
  syncBuiltinESMExports();
  return () => pending > 0 || process.getActiveResourcesInfo().some((name) => fileRequests.test(name));
}

/** Returns the names of a module's functions that also have a synchronous form. */
function asynchronousFunctions(module: object): readonly string[] {
  const isFunction = (name: string): boolean => typeof Reflect.get(module, name) === "function";
  return Object.keys(module).filter((name) => isFunction(name) && isFunction(`${name}Sync`));
}
