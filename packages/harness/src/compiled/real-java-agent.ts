// Builds the Java agent (../../hooks/java) with the user's JDK. JAVA_TOOL_OPTIONS loads it into every JVM of a command,
// where it serves both fault search and `--redirect`.
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { hooksFolder } from "../guard/real-hooks.ts";
import type { Environment } from "../programs/program.ts";
import { runTool, type HookBuild } from "./real-tool.ts";

/** Returns the changes to the environment, which are none if it has the agent already. Throws without a JDK. */
export async function loadJavaAgent({ folder, cwd, environment }: HookBuild): Promise<Environment> {
  const { JAVA_HOME: home, JAVA_TOOL_OPTIONS: options = "" } = environment;
  const [sources, classes, jar] = [join(hooksFolder, "java"), join(folder, "agent"), join(folder, "agent.jar")];
  if (options.includes(`agent.jar=${sources}"`)) return {};
  const run = (tool: string, ...words: string[]) => runTool(
    [home ? join(home, "bin", tool) : tool, "-J-XX:TieredStopAtLevel=1", ...words],
    cwd, { ...environment, JAVA_TOOL_OPTIONS: undefined });
  const files = readdirSync(join(sources, "agent")).map((name) => join(sources, "agent", name));
  mkdirSync(classes);
  // The tests may run on an older JDK than the build tool does.
  await run("javac", "-source", "8", "-target", "8", "-Xlint:-options", "-cp", classes, "-d", classes, ...files);
  await run("jar", "cfm", jar, join(sources, "MANIFEST.MF"), "-C", classes, ".");
  return { JAVA_TOOL_OPTIONS: `${options} "-javaagent:${jar}=${sources}"`.trim() };
}
