// The adapter for JUnit under Maven. It builds the Java agent (harness/hooks/java) with the user's JDK, and
// JAVA_TOOL_OPTIONS loads it into the JVMs that Surefire and Failsafe start.
import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hooksFolder } from "@azimuth/harness/guard/real-hooks.ts";
import type { Environment } from "@azimuth/harness/programs/program.ts";
import type { AdapterContext, OpenAdapter, Selection } from "./protocol.ts";
import { openBuildTool, runTool } from "./real-build-tools.ts";

export const openMavenAdapter: OpenAdapter = async (context) => {
  const adapter = await openBuildTool({
    name: "Maven",
    projectFiles: ["pom.xml"],
    requirement: "keep the value of JAVA_TOOL_OPTIONS, and run JUnit in a forked JVM with the system class loader",
    runsTests: (program) => /^mvnw?(\.cmd)?$/.test(program),
    install,
  }, context);
  if (adapter.variables === undefined) return adapter;
  return { ...adapter, prepare: (selection) => writeSelection(join(context.folder, "selection.tsv"), selection) };
};

async function install({ folder, environment }: AdapterContext, moduleFolder: string): Promise<Environment> {
  const { JAVA_HOME: home, JAVA_TOOL_OPTIONS: options = "" } = environment;
  const run = (tool: string, ...words: string[]) => runTool(
    [home ? join(home, "bin", tool) : tool, "-J-XX:TieredStopAtLevel=1", ...words],
    moduleFolder, { ...environment, JAVA_TOOL_OPTIONS: undefined });
  const [sources, classes, jar] = [join(hooksFolder, "java"), join(folder, "agent"), join(folder, "agent.jar")];
  const files = readdirSync(join(sources, "agent")).map((name) => join(sources, "agent", name));
  mkdirSync(classes);
  // The tests may run on an older JDK than Maven does.
  await run("javac", "-source", "8", "-target", "8", "-Xlint:-options", "-cp", classes, "-d", classes, ...files);
  await run("jar", "cfm", jar, join(sources, "MANIFEST.MF"), "-C", classes, ".");
  return { JAVA_TOOL_OPTIONS: `${options} "-javaagent:${jar}=${sources}"`.trim() };
}

/** Writes the form that Channel.java reads. */
function writeSelection(path: string, selection: Selection | undefined): void {
  if (selection === undefined) return rmSync(path, { force: true });
  writeFileSync(path, Object.entries(selection).map(([file, names]) => [file, ...names ?? []].join("\t")).join("\n"));
}
