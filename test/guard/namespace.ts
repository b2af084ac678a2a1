// Runs a test file again in a network namespace that has only loopback, so that nothing leaves the machine if the guard
// breaks. Invented host names lead to the tests' own servers there, and fixed ports are free.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { networkInterfaces, tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { test, type TestContext } from "node:test";
import { listen } from "@azimuth/harness/guard/real-listeners.ts";

export const awsHost = "mock.invented-1.amazonaws.com";
export const otherHost = "mock.example.test";
/** An address for documentation, which the namespace's loopback device has. It is not private. */
export const outside = { host: "mail.example.test", address: "203.0.113.7" };

const setup = `ip link set lo up && ip address add ${outside.address} dev lo && mount --bind "$0" /etc/hosts && exec "$@"`;
const unshare = ["--map-root-user", "--net", "--mount", "sh", "-c", setup];

export function testInNamespace(name: string, file: string, declareTests: () => void): void {
  if (process.argv[2] === "inside") {
    assert.deepEqual(Object.keys(networkInterfaces()), ["lo"]);
    return declareTests();
  }
  const skip =
    spawnSync("unshare", [...unshare, "/dev/null", "true"]).status !== 0 && "it needs unshare, ip and user namespaces";
  test(name, { skip }, (context) => {
    const folder = folderWith(context, {
      hosts: `127.0.0.1 localhost ${awsHost} ${otherHost}\n${outside.address} ${outside.host}\n`,
    });
    const env = { PATH: dirname(process.execPath) + delimiter + process.env["PATH"], HOME: folder, TMPDIR: tmpdir() };
    const words = [...unshare, join(folder, "hosts"), process.execPath, "--test-reporter=spec", file, "inside"];
    const { status, stdout, stderr } = spawnSync("unshare", words, { env, encoding: "utf8" });
    assert.equal(status, 0, stdout + stderr);
    if (process.env["AZIMUTH_NO_SKIP"] === "1") assert.doesNotMatch(stdout, / # it needs /);
    for (const line of stdout.match(/^.*( # it needs .*| pass \d+)$/gm) ?? []) context.diagnostic(line);
  });
}

export function folderWith(context: TestContext, files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), "guard-"));
  context.after(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text, { mode: 0o755 });
  }
  return folder;
}

/** Starts a server that stands for AWS, for another host or for the user's proxy, and lists its requests. */
export async function startMock(context: TestContext, host = "127.0.0.1", fixedPort = 0) {
  const seen: string[] = [];
  const server = createServer(({ method, url, headers }, response) => {
    seen.push([method, url, /(?<=Credential=)\w+/.exec(headers.authorization ?? "")].join(" ").trim());
    response.end("{}");
  });
  server.on("connect", ({ url, headers }, socket) => {
    seen.push(`CONNECT ${url} ${atob(headers["proxy-authorization"]?.slice("Basic ".length) ?? "")}`);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    socket.once("data", () => socket.end("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"));
  });
  const { port, close } = await listen(server, host, fixedPort);
  context.after(close);
  return {
    seen,
    port,
    url: `http://127.0.0.1:${port}`,
    aws: `http://${awsHost}:${port}`,
    other: `http://${otherHost}:${port}`,
  };
}

export function needs(what: string, probe: string): { skip: string | false } {
  return { skip: spawnSync(probe, { shell: true }).status !== 0 && `it needs ${what}` };
}
