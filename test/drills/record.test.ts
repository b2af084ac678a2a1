// Records a real service (journey-shop.ts) as a user does. tools/drills/test/record tests the conversion.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { after, test, type TestContext } from "node:test";
import { gzipSync } from "node:zlib";
import type { CommandContext } from "@azimuth/cli/context.ts";
import { findServiceDrill } from "@azimuth/cli/drills/drill-files.ts";
import { keepRecording, type RecordDrill } from "@azimuth/cli/drills/record-files.ts";
import { readHar } from "@azimuth/drills/run/record/har.ts";
import { root } from "../../scripts/source-files.ts";
import { until } from "../wait.ts";
import { runCommand } from "./drill-command.ts";

const folder = mkdtempSync(join(tmpdir(), "azimuth-record-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const shop = (role: string): string =>
  `"${process.execPath}" "${join(import.meta.dirname, "journey-shop.ts")}" ${role}`;

async function signUp(url: string): Promise<void> {
  const csrf = /value="([^"]+)/.exec(await (await fetch(url)).text())?.[1] ?? "";
  const body = new URLSearchParams({ csrf, email: "ann@example.org", password: "secret-of-ann" });
  for (const path of ["/signup", "/login"]) {
    await fetch(url + path, { method: "POST", body, headers: { cookie: `csrf=${csrf}` }, redirect: "manual" });
  }
}

async function record(context: TestContext, ...more: readonly string[]) {
  const words = ["drill", "record", "--service", shop("accounts"), "--in-memory", ...more];
  const child = spawn(process.execPath, [join(root, "packages/cli/bin/azimuth.js"), ...words], {
    cwd: folder,
    stdio: ["ignore", "pipe", "pipe"],
  });
  context.after(() => child.kill());
  const closed = once(child, "close");
  let output = "";
  child.stderr.on("data", (chunk) => (output += String(chunk)));
  for await (const line of createInterface(child.stdout)) {
    output += `${line}\n`;
    const url = /^Recording at (\S+)/.exec(line)?.[1];
    if (url !== undefined) await signUp(url).finally(() => child.kill("SIGINT"));
  }
  return { code: (await closed)[0] as number, output };
}

test("after a failed rehearsal the recording is kept for its owner only, outside the project", async (context) => {
  // The second run of this setup fails.
  const { code, output } = await record(context, "failed.yaml", "--setup", `mkdir once && ${shop("setup")}`);
  const path = /--force --har (.+recording\.har)/.exec(output)?.[1] ?? assert.fail(output);
  assert.deepEqual([code, statSync(path).mode & 0o777, path.startsWith(folder)], [2, 0o600, false]);
  assert.match(dirname(path), /\.azimuth-recording-\w+$/);
  context.after(() => rmSync(dirname(path), { recursive: true }));
  assert.match(String(readHar(readFileSync(path, "utf8"), { file: path }).requests.at(-1)?.body), /secret-of-ann/);
  assert.doesNotMatch(output + readFileSync(join(folder, "failed.yaml"), "utf8"), /secret-/);
});

test("in a container the recording is kept in a hidden folder that Git ignores, or a warning says why not", () => {
  const [own, warnings] = [mkdtempSync(join(folder, "project-")), [] as string[]];
  for (const each of [own, join(own, "missing")]) {
    const context = {
      invocation: { folder: each, defaultData: each },
      environment: {},
      warn: (text: string) => warnings.push(text),
    };
    keepRecording(context as unknown as CommandContext, { composed: {} } as RecordDrill, []);
  }
  const [name = "", ...others] = readdirSync(own);
  assert.deepEqual([others, readFileSync(join(own, name, ".gitignore"), "utf8")], [[], "*\n"]);
  assert.match(warnings.join("\n"), /--har \.azimuth-recording-\w+.recording\.har\nThe recording could not be kept/);
});

test("one use of a service becomes a rehearsed drill file without its credentials", async (context) => {
  const { code, output } = await record(context, "--setup", shop("setup"));
  assert.equal(code, 0, output);
  assert.match(output, /3 of 3 routes replay\.\nWrote recorded\.yaml\.\nRead this file before .*\n\nNext: /);
  assert.match(output, /^Next: .*drill all --service-from recorded\.yaml --in-memory --only calls/m);
  assert.doesNotMatch(output + readFileSync(join(folder, "recorded.yaml"), "utf8"), /secret-|ann@/);
  const { setup, service } = findServiceDrill(folder, { serviceFrom: "recorded.yaml" });
  assert.deepEqual([setup, service?.run], [shop("setup"), shop("accounts")]);
});

test("an existing drill file and an unusable HAR file are refused before anything starts", async () => {
  for (const name of ["mine.yaml", "large.har"]) writeFileSync(join(folder, name), "mine");
  truncateSync(join(folder, "large.har"), 201 * 2 ** 20);
  writeFileSync(join(folder, "packed.har"), gzipSync("{}"));
  for (const [words, expected] of [
    [["mine.yaml"], /mine\.yaml already exists/],
    [["none/new.yaml"], /cannot be written/],
    [["new.yaml", "--har", "large.har"], /200 MB/],
    [["new.yaml", "--har", "packed.har"], /compressed/],
  ] as const) {
    const { code, output } = await runCommand(["drill"], "record", {
      folder,
      where: [...words, "--service", shop("accounts")],
    });
    assert.match(output, expected);
    assert.deepEqual([code, output.trim().split("\n").length], [2, 1]);
  }
  assert.equal(readFileSync(join(folder, "mine.yaml"), "utf8"), "mine");
});

test("an interruption before the service is ready says so, and does not blame its DynamoDB client", async (context) => {
  writeFileSync(
    join(folder, "unready.cjs"),
    'require("fs").writeFileSync("started", ""); setInterval(() => {}, 1000);',
  );
  const words = ["drill", "record", "unready.yaml", "--service", `"${process.execPath}" unready.cjs`, "--in-memory"];
  const child = spawn(process.execPath, [join(root, "packages/cli/bin/azimuth.js"), ...words], {
    cwd: folder,
    stdio: ["ignore", "pipe", "pipe"],
  });
  context.after(() => child.kill());
  const ended = Promise.all([once(child, "close"), text(child.stdout), text(child.stderr)]);
  await until("the service starts", () => existsSync(join(folder, "started")) || child.exitCode !== null);
  child.kill("SIGINT");
  const [[code], stdout, stderr] = await ended;
  assert.equal(code, 2);
  assert.match(stdout, /stopped before the service was ready/);
  assert.doesNotMatch(stdout + stderr, /received no DynamoDB request/);
});
