// Finds and runs the tools of other languages, and the network namespace in which every SDK of these tests runs.
import { execFile, spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { join } from "node:path";
import { root } from "../../scripts/source-files.ts";

/** The words before a command that give it a network with only the loopback interface, and its own mounts. */
export const loopbackOnly = [
  "unshare",
  "--net",
  "--mount",
  "--map-root-user",
  "sh",
  "-c",
  'ip link set lo up && exec "$@"',
  "sh",
];

export const azimuth = [process.execPath, join(root, "packages/cli/bin/azimuth.js")];
export const maven = ["mvn", "--batch-mode", "--no-transfer-progress"];

const probeByTool = {
  "network namespaces": [...loopbackOnly, "true"],
  "python3 with venv": ["python3", "-c", "import ensurepip, venv"],
  Linux: ["test", "-e", "/proc/net/tcp"],
  npm: ["npm", "--version"],
  Go: ["go", "version"],
  Maven: ["mvn", "--version"],
  Redis: ["redis-server", "--version"],
  PostgreSQL: [postgresProgram("postgres"), "--version"],
};
export type Tool = keyof typeof probeByTool;

/** Finds a program of PostgreSQL's server, which Debian and Ubuntu keep off the PATH. */
export function postgresProgram(name: string): string {
  return globSync(`/usr/lib/postgresql/*/bin/${name}`).toSorted().at(-1) ?? name;
}

/** Returns the reason to skip a test, or false if the machine has all the tools. */
export function skipWithout(...tools: readonly Tool[]): string | false {
  const missing = tools.filter((tool) => {
    const [program = "", ...words] = probeByTool[tool];
    return spawnSync(program, words, { stdio: "ignore" }).status !== 0;
  });
  return missing.length > 0 && `it needs ${missing.join(" and ")}`;
}

export interface RunOptions {
  readonly cwd?: string;
  /** Variables to add. Those of AWS and of proxies are inherited only if the command is not `loopbackOnly`. */
  readonly env?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

export interface Outcome {
  /** The exit code, or the name of the signal or of the system's error. */
  readonly status: number | string;
  readonly stdout: string;
  /** Standard output and standard error. */
  readonly output: string;
}

/**
 * A shell command that installs requirements.txt into the virtual environment `target`. It replaces an environment
 * whose interpreter is gone, as the one of .ci/run is after each run.
 */
export const pipInstall =
  "{ target/bin/pip --version || python3 -m venv --clear target; } && " +
  "target/bin/pip install --requirement requirements.txt";

export function run([program = "", ...words]: readonly string[], options: RunOptions = {}): Promise<Outcome> {
  const inherited = Object.entries(process.env).filter(
    ([name]) => program !== loopbackOnly[0] || !/^AWS_|^AZIMUTH_CONTROL|_proxy$/i.test(name),
  );
  // A JVM that runs for seconds is faster without the optimizing compiler, and Go's tools with fewer collections.
  const env = { MAVEN_OPTS: "-XX:TieredStopAtLevel=1", GOGC: "400", ...Object.fromEntries(inherited), ...options.env };
  return new Promise((resolve) => {
    execFile(
      program,
      words,
      { ...options, env, killSignal: "SIGKILL", maxBuffer: 64 * 2 ** 20 },
      (error, stdout, stderr) =>
        resolve({ status: error === null ? 0 : (error.code ?? String(error.signal)), stdout, output: stdout + stderr }),
    );
  });
}

/** Returns the standard output. Throws unless the command exits with 0. */
export async function succeed(command: readonly string[], options: RunOptions = {}): Promise<string> {
  const { status, stdout, output } = await run(command, options);
  if (status !== 0) throw new Error(`\`${command.join(" ")}\` ended with ${status}:\n${output}`);
  return stdout.trim();
}
