// Records a real service (journey-shop.ts) as a user does. packages/drills/test/record tests the conversion.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, test } from "node:test";
import { gzipSync } from "node:zlib";
import { findServiceDrill } from "@azimuth/cli/drills/drill-files.ts";
import { root } from "../../scripts/source-files.ts";
import { runCommand } from "./drill-command.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-record-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const shop = (role: string): string => `"${process.execPath}" "${join(import.meta.dirname, "journey-shop.ts")}" ${role}`;

async function signUp(url: string): Promise<void> {
  const csrf = /value="([^"]+)/.exec(await (await fetch(url)).text())?.[1] ?? "";
  const body = new URLSearchParams({ csrf, email: "ann@example.org", password: "secret-of-ann" });
  for (const path of ["/signup", "/login"]) {
    await fetch(url + path, { method: "POST", body, headers: { cookie: `csrf=${csrf}` }, redirect: "manual" });
  }
}

test("one use of a service becomes a rehearsed drill file without its credentials", async (context) => {
  const words = ["drill", "record", "--service", shop("accounts"), "--setup", shop("setup"), "--in-memory"];
  const child = spawn(process.execPath, [join(root, "packages/cli/bin/azimuth.js"), ...words],
    { cwd: folder, stdio: ["ignore", "pipe", "inherit"] });
  context.after(() => child.kill());
  const closed = once(child, "close");
  let output = "";
  for await (const line of createInterface(child.stdout)) {
    output += `${line}\n`;
    const url = /^Recording at (\S+)/.exec(line)?.[1];
    if (url !== undefined) await signUp(url).finally(() => child.kill("SIGINT"));
  }
  assert.equal((await closed)[0], 0, output);
  assert.match(output, /3 of 3 routes replay\.\nWrote recorded\.yaml\.\n\nNext: .*drill all --service-from recorded\.yaml --in-memory/);
  assert.doesNotMatch(output + readFileSync(join(folder, "recorded.yaml"), "utf8"), /secret-|ann@/);
  const { setup, service } = findServiceDrill(folder, { serviceFrom: "recorded.yaml" });
  assert.deepEqual([setup, service?.run], [shop("setup"), shop("accounts")]);
});

test("an existing drill file and an unusable HAR file are refused before anything starts", async () => {
  for (const name of ["mine.yaml", "large.har"]) writeFileSync(join(folder, name), "mine");
  truncateSync(join(folder, "large.har"), 201 * 2 ** 20);
  writeFileSync(join(folder, "packed.har"), gzipSync("{}"));
  for (const [words, expected] of [
    [["mine.yaml"], /mine\.yaml already exists/], [["none/new.yaml"], /cannot be written/],
    [["new.yaml", "--har", "large.har"], /200 MB/], [["new.yaml", "--har", "packed.har"], /compressed/],
  ] as const) {
    const { code, output } = await runCommand(["drill"], "record", { folder, where: [...words, "--service", shop("accounts")] });
    assert.match(output, expected);
    assert.deepEqual([code, output.trim().split("\n").length], [2, 1]);
  }
  assert.equal(readFileSync(join(folder, "mine.yaml"), "utf8"), "mine");
});
