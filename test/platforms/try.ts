// Installs the npm package in an empty project, and runs project/journey.mjs there on each of the named systems: this
// one, or one that systems.ts imitates. The last line is `N passed, N failed`.
//   node scripts/run.cjs test/platforms/try.ts [--tarball FILE] [--keep] [native] [wine] [arm64] [musl]
import { spawnSync } from "node:child_process";
import { closeSync, cpSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { root } from "../../scripts/source-files.ts";
import { runAsUser, userEnvironment } from "../../scripts/user-environment.ts";
import { systems } from "./systems.ts";

const { values, positionals } =
  parseArgs({ options: { tarball: { type: "string" }, keep: { type: "boolean" } }, allowPositionals: true });
const names = positionals.length > 0 ? positionals : ["native"];
const unknown = names.find((name) => !Object.hasOwn(systems, name));
if (unknown !== undefined) {
  process.stderr.write(`The systems are ${Object.keys(systems).join(", ")}; "${unknown}" is not one of them.\n`);
  process.exit(2);
}

const sdk = `@aws-sdk/client-dynamodb@${
  JSON.parse(readFileSync(join(root, "package.json"), "utf8")).devDependencies["@aws-sdk/client-dynamodb"]}`;
const home = mkdtempSync(join(tmpdir(), "azimuth-platforms-"));
const tally = { passed: 0, failed: 0 };
try {
  const tarball = values.tarball === undefined
    ? join(home, runAsUser(root, ["npm", "pack", "--silent", "--pack-destination", home]).trim()) : resolve(values.tarball);
  for (const name of names) {
    process.stdout.write(`== ${name}\n`);
    const output = attempt(() => runJourney(name, tarball));
    const [, passed = 0, failed = 1] = /^(\d+) passed, (\d+) failed\r?$/m.exec(output) ?? [];
    process.stdout.write(output.replace(/^\d+ passed, \d+ failed\s*/m, ""));
    tally.passed += Number(passed);
    tally.failed += Number(failed);
  }
} finally {
  if (values.keep) process.stdout.write(`The files are in ${home}.\n`);
  else rmSync(home, { recursive: true, force: true });
}
process.stdout.write(`${tally.passed} passed, ${tally.failed} failed\n`);
process.exitCode = tally.failed === 0 ? 0 : 1;

/** Returns the journey's output. */
function runJourney(name: string, tarball: string): string {
  const [folder, project] = [join(home, name), join(home, name, "my project")];
  mkdirSync(folder);
  const system = systems[name]!(folder);
  try {
    cpSync(join(import.meta.dirname, "project"), project, { recursive: true });
    const scripts = { main: "node main.mjs", test: "node --test visits.mjs" };
    writeFileSync(join(project, "package.json"), JSON.stringify({ private: true, scripts }));
    runAsUser(project, ["npm", "install", "--no-audit", "--no-fund", ...system.npmFlags, tarball, sdk]);
    // An imitated system gets only a loopback network. Wine cannot write to a Unix pipe, so the output is a file.
    const isolation = name === "native" ? [] : ["unshare", "--net", "--map-root-user", "sh", "-c", 'ip link set lo up && exec "$@"', "sh"];
    const [file = "", ...words] = [...isolation, ...system.node, "journey.mjs", ...system.startFlags];
    const output = openSync(join(folder, "output"), "w");
    const env = { ...userEnvironment, ...system.environment };
    const { status, signal } = spawnSync(file, words, { cwd: project, env, stdio: ["ignore", output, output] });
    closeSync(output);
    return readFileSync(join(folder, "output"), "utf8") || `FAILED  Node printed nothing, and ended with ${signal ?? status}\n`;
  } finally {
    system.stop?.();
  }
}

function attempt(work: () => string): string {
  try {
    return work();
  } catch (error) {
    return `FAILED  ${(error as Error).message}\n`;
  }
}
