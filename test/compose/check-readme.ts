// Runs the README's Compose commands as they are written, opens its links and a foreign page in Chromium, and then
// gives the shop a flaw in the console.
//   .ci/containers test/compose/check-readme.ts
// With AZIMUTH_FLAWS=none it only checks the links and the foreign page.
// With AZIMUTH_FLAWS=no-spare-capacity:az-2-loses-power,retry-storm it only runs those flaws from the console, each in
// the named scenario or else in all.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chownSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterNow } from "@azimuth/console/cluster-watch.ts";
import type { ListedDrill } from "@azimuth/console/drill-archive.ts";
import { root } from "../../scripts/source-files.ts";
import { openBrowser } from "../../services/console/test/browser.ts";
import { openPages } from "../access/web-pages.ts";
import { hangMs, until } from "../wait.ts";
import { commandLimitMs, withProject, type Project } from "./project.ts";
import { blockOf, folderWith, owner } from "./user-folder.ts";

const files = execFileSync("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"], {
  cwd: root,
  encoding: "utf8",
});
const clone = folderWith(
  "clone",
  files.split("\0").filter((path) => path !== "" && existsSync(join(root, path))),
  root,
);
const [cd = "", up = "", drillAll = ""] = blockOf("README.md", "docker compose up").split("\n");
const folder = join(clone, cd.replace("cd ", ""));
chownSync(folder, owner, -1);
const down = "docker compose down --volumes --timeout 0";
const flaws = process.env["AZIMUTH_FLAWS"]?.split(",");

if (flaws === undefined || flaws[0] === "none") {
  await withProject({ name: "azimuth-links-check", folder: clone, down }, checkPages);
  process.stdout.write("the README's links work, and a foreign page reads nothing\n");
}
if (flaws?.[0] !== "none") {
  await withProject({ name: "azimuth-readme-check", folder, down }, async (project) => {
    await project.run(up);
    if (flaws === undefined) return checkReadme(project);
    for (const [flaw = "", only] of flaws.map((text) => text.split(":"))) await findFlaw(project, flaw, only);
  });
  process.stdout.write(flaws === undefined ? "the README's commands work\n" : "each flaw has failed\n");
}

async function checkPages({ run, ports, consoleUrl }: Project): Promise<void> {
  await using pages = await openPages();
  await run(`AZIMUTH_ALLOW_ORIGINS=${pages.originOf("admitted.example")} docker compose up -d --no-build --wait`);
  const endpoint = `http://127.0.0.1:${ports["AZIMUTH_PORT"]}`;
  const credentials = { accessKeyId: "AKIAAZIMUTHCOMPOSE00", secretAccessKey: "azimuth-compose-secret" };
  const target = { endpoint, region: "us-east-1", credentials };
  await pages.assertRefusesForeign(target, consoleUrl);
  assert.equal(await pages.scanFrom("admitted.example", target), "alice");

  const links = readFileSync(join(root, "README.md"), "utf8").match(/http:\/\/127\.0\.0\.1:80[08]0([\w/#=&-]*)/g) ?? [];
  assert.ok(links.length >= 5);
  await using browser = await openBrowser();
  for (const link of links) {
    const page = await browser.newPage();
    const url = link.replace("http://127.0.0.1:8000", endpoint).replace("http://127.0.0.1:8080", consoleUrl);
    assert.equal((await page.goto(url, { timeout: hangMs }))?.status(), 200, link);
    // The summary appears when the page has read the console's API.
    if (url.startsWith(consoleUrl) && new URL(url).pathname === "/") {
      await page.locator("#summary.good").waitFor({ state: "attached", timeout: hangMs });
    }
    await page.close();
  }
}

async function checkReadme(project: Project): Promise<void> {
  process.stdout.write(await project.run(drillAll));
  const { scenarios } = JSON.parse(readFileSync(join(folder, "drill-reports/all.json"), "utf8")) as {
    scenarios: readonly object[];
  };
  assert.equal(scenarios.length, (await readConsole<ClusterNow>(project, "now")).runner?.scenarios?.length);
  assert.match(
    await project.run("docker compose run --rm azimuth drill judge drill-reports/all/errors.history.gz"),
    /^errors: passed/m,
  );
  // At a lowered rate, a timed scenario may make no user repeat an order.
  assert.deepEqual(await findFlaw(project, "double-charge", "calls"), ["A request is stored twice"]);
}

/** Sends the request of the console's button, asserts that the shop fails, and returns the titles of its problems. */
async function findFlaw(project: Project, value: string, only: string | undefined): Promise<readonly string[]> {
  await until(
    "the console shows the shop's runner",
    async () => (await readConsole<ClusterNow>(project, "now")).runner,
  );
  const { id } = await readConsole<ListedDrill>(project, "drills", { name: "all", only, value });
  const { outcome, findings, results } = await until(
    "the drill has a verdict",
    async () => {
      const { runs } = await readConsole<{ runs: readonly ListedDrill[] }>(project, "drills/runs");
      return runs.find((run) => run.id === id && run.outcome !== null);
    },
    { pollMs: 2_000, limitMs: commandLimitMs },
  );
  process.stdout.write(`${value}, from the console:\n${findings.map(({ sentence }) => `  ${sentence}\n`).join("")}`);
  assert.equal(outcome, "failed");
  assert.match(await (await fetch(`${project.consoleUrl}/api/drills/report/${id}`)).text(), /id="evidence-1"/);
  return results?.problems.map(({ title }) => title) ?? [];
}

async function readConsole<Reply>({ consoleUrl }: Project, path: string, body?: object): Promise<Reply> {
  const post = body && { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const reply = await fetch(`${consoleUrl}/api/${path}`, post);
  const text = await reply.text();
  assert.equal(reply.status, 200, text);
  return JSON.parse(text) as Reply;
}
