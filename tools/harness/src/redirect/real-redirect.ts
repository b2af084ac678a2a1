// Sets up `--redirect` for a guard: the redirector, and the variables that load its hooks. Node and Python always have
// the guard's hooks. Those for Go and the JVM must be compiled, so they are added only if the commands may need them.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { recordEvent } from "../../hooks/node/settings.cjs";
import { redirectPatch } from "../compiled/go-sources.ts";
import { overlayGo } from "../compiled/real-go-overlay.ts";
import { jvmSigns, loadJavaAgent } from "../compiled/real-java-agent.ts";
import type { GuardSpec } from "../guard/guard.ts";
import { reachedCommands } from "../guard/reached-commands.ts";
import { readScript } from "../guard/real-check-command.ts";
import type { Listener } from "../guard/real-listeners.ts";
import { programName } from "../guard/shell-commands.ts";
import type { Environment } from "../programs/program.ts";
import { redirectVariables } from "./local-endpoints.ts";
import { startRedirector } from "./real-redirector.ts";

export interface Redirect {
  readonly listener: Listener;
  readonly variables: Environment;
  /** The changes to the variables of Go and the JVM, on which the guard's own changes build. */
  readonly toolVariables: Environment;
  readonly warnings: readonly string[];
}

const runtimes = [
  {
    name: "Go",
    programs: /^(go|gotestsum|gotest|ginkgo|richgo)$/,
    projectFiles: ["go.mod", "go.work"],
    install: (folder: string, cwd: string, environment: Environment) =>
      overlayGo([redirectPatch], { folder, cwd, environment }),
  },
  {
    name: "the JVM",
    ...jvmSigns,
    install: (folder: string, cwd: string, environment: Environment) => loadJavaAgent({ folder, cwd, environment }),
  },
];

/** `folder` is the guard's own. */
export async function openRedirect(spec: GuardSpec, folder: string): Promise<Redirect> {
  const { environment, target, programs = { commands: [], folder } } = spec;
  const commands = programs.commands.flatMap((command) => reachedCommands(command, programs.folder, readScript));
  const warnings: string[] = [];
  let toolVariables: Environment = {};
  for (const { name, programs: names, projectFiles, install } of runtimes) {
    const cwd =
      commands.find(({ words: [first = ""] }) => names.test(programName(first)))?.folder ??
      commands.find((each) => projectFiles.some((file) => existsSync(join(each.folder, file))))?.folder;
    if (cwd === undefined) continue;
    try {
      toolVariables = { ...toolVariables, ...(await install(folder, cwd, environment)) };
    } catch (error) {
      warnings.push(`--redirect does not apply to ${name}, because ${(error as Error).message}.`);
    }
  }
  const listener = await startRedirector(target, (host) => recordEvent(folder, "non-emulator", host));
  const direct = [target, ...(target.regions ?? [])].map(({ endpoint }) => new URL(endpoint));
  if (spec.port !== undefined) direct.push(new URL(`http://localhost:${spec.port}`));
  return { listener, variables: redirectVariables(listener.port, direct), toolVariables, warnings };
}
