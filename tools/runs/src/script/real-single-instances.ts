// Gives each of a script's modules one instance. jiti compiles TypeScript, but passes an ES module in JavaScript to
// Node.js, which would load its TypeScript imports a second time. If Node.js fails, jiti compiles the module too, so
// a hook makes that happen before any code has run.
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";

const probe = "data:text/javascript,";

/** `importWithJiti` is called once, to learn from which module jiti's imports come. */
export async function keepSingleInstances(importWithJiti: (specifier: string) => Promise<unknown>): Promise<void> {
  /** The modules after whose failed import jiti takes over. */
  const importers = new Set<string | undefined>();
  registerHooks({
    resolve(specifier, context, askNode) {
      const found = askNode(specifier, context);
      const { url, format } = found;
      if (specifier === probe && importers.size === 0) importers.add(context.parentURL);
      const isOwn = url.startsWith("file:") && !url.includes("/node_modules/");
      if (!isOwn || !importers.has(context.parentURL) || ![...context.conditions].includes("import")) return found;
      if (needsJiti(new URL(url), format)) throw new Error(`jiti must load ${url}`);
      if (format === "module") importers.add(url);
      return found;
    },
  });
  await importWithJiti(probe);
}

function needsJiti(url: URL, format: string | null | undefined): boolean {
  if (/\.[cm]?tsx?$/.test(url.pathname)) return true;
  if (!/\.m?js$/.test(url.pathname) || format === "commonjs") return false;
  // A dynamic import would fail too late for jiti. jiti also compiles an ES module whose package has no type.
  return (
    format === "module" ? /^(?!\s*(\/?\*|\/\/)).*\bimport(\s*\(|\.meta\.resolve)/m : /^(import|export)[\s{*]/m
  ).test(readFileSync(url, "utf8"));
}
