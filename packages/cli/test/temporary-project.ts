// Writes a project into a temporary folder, and runs command lines there.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { TestContext } from "node:test";
import { findInvocation } from "../src/invocation.ts";
import { azimuth } from "./run-azimuth.ts";

export function temporaryProject(t: TestContext, files: Readonly<Record<string, string | Buffer>>) {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-project-"));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  const invocation = findInvocation({ root: folder, isCheckout: true, workingDirectory: folder, environment: {} });
  return { folder, run: (line: string) => azimuth(line, { invocation }) };
}
