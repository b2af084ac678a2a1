// Gives the scripts that try an installed Azimuth the environment of a user's shell, and runs commands in it.
import { spawnSync } from "node:child_process";
import { spawnArguments } from "@azimuth/harness/programs/real-executables.ts";

const commandMsMax = 20 * 60_000;
/** The variables that npm sets for its scripts, and those that would lead to another command or cluster. */
const ownVariables = [
  /^npm_(command|lifecycle|package|execpath|node_|config_local_prefix)/, /^INIT_CWD$/, /^NODE_COMPILE_CACHE$/,
  /^AWS_/, /^AZIMUTH_(?!DOCKER_ENGINE$)/,
];

export const userEnvironment: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !ownVariables.some((pattern) => pattern.test(name))));

/** Returns the command's standard output. It throws, with all of the output, if the exit status is another. */
export function runAsUser(cwd: string, command: readonly string[], expected = 0): string {
  const { file, words, windowsVerbatimArguments } = spawnArguments(command, cwd, userEnvironment);
  const { status, error, stdout, stderr } = spawnSync(file, words, {
    cwd, env: userEnvironment, encoding: "utf8", timeout: commandMsMax, maxBuffer: 1 << 26, windowsVerbatimArguments,
  });
  if (status === expected) return stdout;
  throw new Error(`\`${command.join(" ")}\` ${error?.message ?? `exited with ${status}:\n${stdout}${stderr}`}`);
}
