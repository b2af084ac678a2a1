// Imports a script in JavaScript or TypeScript, as an ES module or CommonJS.
import Module, { createRequire } from "node:module";
import { keepSingleInstances } from "./real-single-instances.ts";
import type { LoadScript } from "./script-types.ts";

const sdkPackages = ["@aws-sdk/client-dynamodb", "@aws-sdk/lib-dynamodb", "@aws-sdk/util-dynamodb"];

/** Call it after the globals have been replaced, because libraries keep references to them. */
export async function importScript(path: string): Promise<Partial<LoadScript>> {
  const { createJiti } = await import("jiti/static");
  const missing = sdkPackages.filter((name) => !isInstalled(name, path));
  const { ownSdk } = missing.length === 0 ? { ownSdk: undefined } : await import("./own-sdk.ts");
  const virtualModules = Object.fromEntries(missing.map((name) => [name, ownSdk?.[name]]));
  supplyToRequire(virtualModules);
  const compiler = createJiti(path, { fsCache: false });
  await keepSingleInstances((specifier) => compiler.import(specifier));
  return createJiti(path, {
    virtualModules,
    fsCache: false,
    tsconfigPaths: true,
    transform: (options) => ({ code: withOptionalMetadata(compiler.transform(options)) }),
  }).import(path);
}

/** jiti leaves a CommonJS file that another imports to Node.js, which does not know jiti's modules. */
function supplyToRequire(modules: Readonly<Record<string, unknown>>): void {
  const { require } = Object.getOwnPropertyDescriptors(Module.prototype);
  Module.prototype.require = function (this: Module, name: string): unknown {
    const isMissing = Object.hasOwn(modules, name) && !isInstalled(name, this.filename);
    return isMissing ? modules[name] : require.value?.call(this, name);
  };
}

/** Without `Reflect.metadata`, the code of jiti 2.7 replaces the descriptor of a decorated method with its class. */
function withOptionalMetadata(code: string): string {
  return code.replaceAll('Reflect.metadata?.("design:', '(Reflect.metadata ?? (() => () => {}))("design:');
}

function isInstalled(name: string, importer: string): boolean {
  try {
    createRequire(importer).resolve(name);
    return true;
  } catch {
    return false;
  }
}
