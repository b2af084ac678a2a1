// The search of a real test suite that drives a service, from the command line, in a git repository of its own.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { root } from "../../scripts/source-files.ts";

async function project(context: TestContext) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "azimuth-suite-")));
  context.after(() => rmSync(folder, { recursive: true }));
  cpSync(join(import.meta.dirname, "programs"), folder, { recursive: true });
  for (const words of [["init"], ["add", "."], ["commit", "--no-gpg-sign", "-m", "Begin"]]) {
    execFileSync("git", ["-c", "user.name=test", "-c", "user.email=test@example.com", ...words], {
      cwd: folder,
      stdio: "ignore",
    });
  }
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  const cwd = join(folder, "bank");
  const explore = (service: string, ...flags: string[]) => {
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [
        join(root, "packages/cli/bin/azimuth.js"),
        "explore",
        "--service",
        service,
        "--ready",
        `http://127.0.0.1:${port}/`,
        "--env",
        `BANK_PORT=${port}`,
        ...flags,
        "--",
        process.execPath,
        "checks.mjs",
      ],
      { cwd, encoding: "utf8" },
    );
    return { status, output: stdout + stderr };
  };
  return { cwd, explore, report: (name: string) => readFileSync(join(cwd, "explore-reports", name), "utf8") };
}

const service = `"${process.execPath}" server.mjs`;

test("the bugs of a service are reported at their lines once its file has changed", async (context) => {
  const { cwd, explore, report } = await project(context);
  const unchanged = explore(service, "--since", "HEAD");
  assert.equal(unchanged.status, 0, unchanged.output);
  assert.match(unchanged.output, /^No call was selected: 0 faults tried/m);
  appendFileSync(join(cwd, "../refund.mjs"), "\n");
  const indirect = explore(service, "--since", "HEAD");
  assert.equal(indirect.status, 0, indirect.output);
  assert.match(
    indirect.output,
    /on no call's stack: \.\.\/refund\.mjs\.[^]*^No call was selected, with gaps \(1 changed file/m,
  );
  appendFileSync(join(cwd, "server.mjs"), "\n");
  const { status, output } = explore(service, "--since", "HEAD", "--faults", "lost-response,kill");
  assert.equal(status, 3, output);
  assert.match(output, /^DIFFERENCE +server.mjs:11 +UpdateItem on Accounts\n.*\n +Test +checks.mjs::deposits$/m);
  assert.match(output, /^3 call sites: 1 survived the faults that were tried, 2 have findings\.$/m);
  const at = (startLine: number) => [
    { physicalLocation: { artifactLocation: { uri: "bank/server.mjs" }, region: { startLine } } },
  ];
  assert.partialDeepStrictEqual(JSON.parse(report("explore.sarif")).runs[0].results, [
    { ruleId: "lost-response", locations: at(11) },
    { ruleId: "kill", locations: at(6) },
  ]);
  assert.match(report("explore.html"), /class="here"><code>11<\/code><code> {2}await db\.update\(/);
});

test("a changed call that only a failing test reaches gives no result", async (context) => {
  const { cwd, explore } = await project(context);
  appendFileSync(
    join(cwd, "checks.mjs"),
    `import { get } from "../shop.mjs";
    test("reads", async () => assert.ok(await get("Accounts", "nobody")));`,
  );
  const { status, output } = explore(service, "--since", "HEAD");
  assert.equal(status, 2, output);
  assert.match(output, /^1 call site: 1 was not tried\.$/m);
});

test("a service that does not start and an unknown commit are errors", async (context) => {
  const { explore } = await project(context);
  assert.match(explore("echo broken; exit 4").output, /exited with code 4 before http:\S+ responded\.\nbroken/);
  assert.match(explore(service, "--since", "nowhere").output, /--since nowhere cannot be used/);
});
