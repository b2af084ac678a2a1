// Runs a user's shell commands on a Compose project that has a name and ports of its own. Their PATH has only Docker and
// `sleep`, so they also show that the host needs no Node.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../../scripts/bench/processes.ts";

/** A whole `drill all` must fit, with repeated scenarios. */
export const commandLimitMs = 1_200_000;

export interface Project {
  readonly name: string;
  readonly consoleUrl: string;
  readonly ports: Readonly<Record<string, string>>;
  /** Asserts the exit code, and returns the output. `onOutput` gets all output so far. */
  run(line: string, code?: number, onOutput?: (output: string) => void): Promise<string>;
}

/** `down` is the command that removes the project afterwards. */
export async function withProject(
  { name, folder, down }: { name: string; folder: string; down: string },
  work: (project: Project) => Promise<void>,
): Promise<void> {
  const bin = mkdtempSync(join(tmpdir(), "azimuth-bin-"));
  for (const program of ["docker", "sleep"]) {
    symlinkSync(execFileSync("sh", ["-c", `command -v ${program}`], { encoding: "utf8" }).trim(), join(bin, program));
  }
  const variables = ["AZIMUTH_PORT", "AZIMUTH_CONSOLE_PORT", "AZIMUTH_SHOP_PORT", "API_PORT"];
  const free = await freePorts(variables.length);
  const ports = Object.fromEntries(variables.map((variable, position) => [variable, String(free[position])]));
  const env = { ...process.env, ...ports, COMPOSE_PROJECT_NAME: name, COMPOSE_PROGRESS: "quiet", PATH: bin };
  const execute = async (
    line: string,
    onOutput: (output: string) => void,
  ): Promise<{ actual: number; output: string }> => {
    const began = performance.now();
    const child = spawn("/bin/sh", ["-ec", line], {
      cwd: folder,
      env,
      stdio: ["ignore", "pipe", "pipe"],
      timeout: commandLimitMs,
    });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => onOutput((output += chunk)));
    const [actual] = await once(child, "close");
    process.stdout.write(`${((performance.now() - began) / 1000).toFixed(0).padStart(4)} s  ${line.split("\n")[0]}\n`);
    return { actual, output };
  };
  const run: Project["run"] = async (line, code = 0, onOutput = () => {}) => {
    const first = await execute(line, onOutput);
    // A drill that has no verdict because of the machine shows nothing about the product, so it is run once more.
    const isOverloaded =
      / drill (run|observe) /.test(line) &&
      first.actual === 2 &&
      /no verdict\..*machine (is|was) overloaded/.test(first.output);
    const { actual, output } = isOverloaded ? await execute(line, onOutput) : first;
    assert.equal(actual, code, `${line} exited with ${actual}:\n${output}`);
    return output;
  };
  try {
    await work({ name, run, ports, consoleUrl: `http://127.0.0.1:${ports["AZIMUTH_CONSOLE_PORT"]}` });
  } catch (error) {
    process.stdout.write(await run(down.replace(/ down .*/, " logs --tail 10")));
    throw error;
  } finally {
    await run(down);
    rmSync(bin, { recursive: true });
  }
}
