// npm run release: builds the npm package, the wheel, the jar and the chart into release/, and the image into Docker,
// all with one version, and tries each outside the checkout. It publishes nothing. The last line is
// `N passed, N failed`.
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { findOnPath } from "@azimuth/harness/programs/real-executables.ts";
import { root } from "../source-files.ts";
import { runAsUser, userEnvironment } from "../user-environment.ts";
import { artifacts } from "./artifacts.ts";
import { releaseVersion } from "./versions.ts";

const version = versionOrExit();
const missing = artifacts.flatMap(({ needs }) => needs).filter((name) => !findOnPath(name, userEnvironment));
if (missing.length > 0) exit(`a release needs ${missing.join(" and ")} on PATH.`);

const output = join(root, "release");
rmSync(output, { recursive: true, force: true });
mkdirSync(output);
const project = mkdtempSync(join(tmpdir(), "azimuth-release-"));
let failed = 0;
for (const { name, build, use } of artifacts) {
  try {
    const release = { version, output, project, run: runAsUser };
    const built = build(release);
    await use(release, built);
    process.stdout.write(`ok      ${name}: ${built.startsWith(output) ? relative(root, built) : built}\n`);
  } catch (error) {
    failed++;
    process.stdout.write(`FAILED  ${name}\n${(error as Error).message.replaceAll(/^/gm, "        ")}\n`);
  }
}
rmSync(project, { recursive: true, force: true });
if (failed === 0) writeFileSync(join(output, "SHA256SUMS"), readdirSync(output).map(checksumLine).join(""));
process.stdout.write(`${artifacts.length - failed} passed, ${failed} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;

function checksumLine(name: string): string {
  return `${createHash("sha256").update(readFileSync(join(output, name))).digest("hex")}  ${name}\n`;
}

function versionOrExit(): string {
  try {
    return releaseVersion();
  } catch (error) {
    return exit((error as Error).message);
  }
}

function exit(message: string): never {
  process.stderr.write(`azimuth: ${message}\n`);
  process.exit(2);
}
