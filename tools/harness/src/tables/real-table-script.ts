// Runs a configuration of jest-dynamodb or jest-dynalite and returns its `tables`. It runs in a process of its own,
// because it may print, change variables or never end. It gets placeholder credentials in place of the user's,
// and the guard's hooks refuse its connections to AWS, which it could still call with a key from a `.env` file.
import { spawn } from "node:child_process";
import { devNull } from "node:os";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { allowsAws } from "../guard/guard.ts";
import { hookPrefixes, prefixVariables } from "../guard/real-hooks.ts";
import type { Environment } from "../programs/program.ts";
import { TemplateError } from "../templates/document.ts";
import { templateLimits } from "../templates/limits.ts";

/**
 * The program of that process. It compiles TypeScript with the project's compiler if there is one, and otherwise leaves
 * it to Node, to which it adds the imports without an extension that Jest allows. The configuration and its `tables`
 * can each be a function. Compiled modules have two levels of default exports.
 */
const loader = `
const url = process.argv[1];
function findCompiler() {
  try {
    return require("typescript").transpileModule;
  } catch {
    return undefined;
  }
}
function resolve(specifier, context, next) {
  for (const ending of specifier.startsWith(".") ? ["", ".ts", ".js", "/index.ts", "/index.js"] : []) {
    try {
      return next(specifier + ending, context);
    } catch {}
  }
  return next(specifier, context);
}
async function load() {
  const compile = url.endsWith(".ts") && findCompiler();
  if (!compile) {
    require("node:module").registerHooks({ resolve });
    return import(url);
  }
  const compilerOptions = { module: "commonjs", target: "es2020", esModuleInterop: true };
  require.extensions[".ts"] = (loading, file) =>
    loading._compile(compile(require("node:fs").readFileSync(file, "utf8"), { compilerOptions }).outputText, file);
  return require(require("node:url").fileURLToPath(url));
}
const valueOf = (value) => (typeof value === "function" ? value() : value);
load()
  .then((loaded) => valueOf(loaded.default?.default ?? loaded.default ?? loaded))
  .then((configuration) => valueOf(Array.isArray(configuration) ? configuration : configuration?.tables))
  .then((tables) => process.send({ tables }))
  .catch((error) => process.send({ error: String(error) }));
`;

const withoutCredentials = {
  AWS_ACCESS_KEY_ID: "any",
  AWS_SECRET_ACCESS_KEY: "any",
  AWS_SESSION_TOKEN: undefined,
  AWS_PROFILE: undefined,
  AWS_CONFIG_FILE: devNull,
  AWS_SHARED_CREDENTIALS_FILE: devNull,
  AWS_EC2_METADATA_DISABLED: "true",
};

export function runTableScript(file: string, environment: Environment): Promise<readonly unknown[]> {
  const { scriptMsMax } = templateLimits;
  const child = spawn(process.execPath, ["--eval", loader, pathToFileURL(file).href], {
    cwd: dirname(file),
    env: { NODE_ENV: "test", ...environment, ...withoutCredentials, ...guardVariables(environment) },
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    serialization: "advanced",
    timeout: scriptMsMax,
    killSignal: "SIGKILL",
  });
  return new Promise((resolve, reject) => {
    const fail = (reason: string): void => reject(new TemplateError({ file, line: 0 }, `the script ${reason}`));
    child.once("message", ({ tables, error }: { readonly tables?: unknown; readonly error?: string }) => {
      if (Array.isArray(tables)) resolve(tables);
      else fail(error === undefined ? 'exports no list named "tables"' : `failed with ${error.split("\n", 1)[0]}`);
      child.kill("SIGKILL");
    });
    child.once("error", ({ message }) => fail(`did not start: ${message}`));
    child.once("close", (code, signal) =>
      fail(
        child.killed
          ? `ran longer than the limit of ${scriptMsMax / 1000} s`
          : `ended (${signal ?? `exit code ${code}`}) before it returned its tables`,
      ),
    );
  });
}

/** No cluster exists yet, so there is no guard to open. A hook that finds no settings refuses every host of AWS. */
function guardVariables(environment: Environment): Environment {
  if (allowsAws({ environment })) return {};
  const folder = environment["AZIMUTH_GUARD"] || devNull;
  return { AZIMUTH_GUARD: folder, ...prefixVariables(environment, hookPrefixes(environment)) };
}
