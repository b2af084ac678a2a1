// Builds the Java agent (../../hooks/java) with the user's JDK. JAVA_TOOL_OPTIONS loads it into every JVM of a command,
// where it serves fault search, the stacks of a drill, `--redirect` and the refusal of outside hosts.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { hooksFolder } from "../guard/real-hooks.ts";
import type { Environment } from "../programs/program.ts";
import { runTool, type HookBuild } from "./real-tool.ts";

/** The commands that start a JVM, and the files beside which any command may. */
export const jvmSigns = {
  programs: /^(java|mvnw?|gradlew?|sbt)$/,
  projectFiles: ["pom.xml", "build.gradle", "build.gradle.kts", "build.sbt"],
};

const sources = join(hooksFolder, "java");
/** Every instance of every drill needs the agent, so the latest build is kept. */
let built: { readonly jdk: string; readonly bytes: Buffer } | undefined;

/** Returns the changes to the environment, which are none if it has the agent already. Throws without a JDK. */
export async function loadJavaAgent({ folder, cwd, environment }: HookBuild): Promise<Environment> {
  const { JAVA_HOME: home, JAVA_TOOL_OPTIONS: options = "" } = environment;
  if (options.includes(`agent.jar=${sources}"`)) return {};
  const [jar, jdk] = [join(folder, "agent.jar"), JSON.stringify([home, environment["PATH"], cwd])];
  if (built?.jdk === jdk) writeFileSync(jar, built.bytes);
  else built = { jdk, bytes: await buildAgent({ folder, cwd, environment }, jar) };
  return { JAVA_TOOL_OPTIONS: `${options} "-javaagent:${jar}=${sources}"`.trim() };
}

async function buildAgent({ folder, cwd, environment }: HookBuild, jar: string): Promise<Buffer> {
  const [home, classes] = [environment["JAVA_HOME"], join(folder, "agent")];
  const run = (tool: string, ...words: string[]) =>
    runTool([home ? join(home, "bin", tool) : tool, "-J-XX:TieredStopAtLevel=1", ...words], cwd, {
      ...environment,
      JAVA_TOOL_OPTIONS: undefined,
    });
  const files = readdirSync(join(sources, "agent")).map((name) => join(sources, "agent", name));
  mkdirSync(classes);
  // The tests may run on an older JDK than the build tool does.
  await run("javac", "-source", "8", "-target", "8", "-Xlint:-options", "-cp", classes, "-d", classes, ...files);
  await run("jar", "cfm", jar, join(sources, "MANIFEST.MF"), "-C", classes, ".");
  return readFileSync(jar);
}
