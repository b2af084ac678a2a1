// npm run picture: generates docs/images/console.png, the README's screenshot of the console. It opens the console of a
// fresh cluster, starts the built-in load, kills the zone with the most leaders, and takes the screenshot after they
// have moved. It needs Chromium, and stops every process that it starts.
//   npm run picture -- [FILE.png]
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { root } from "./source-files.ts";

const browserPath = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"].find(existsSync);
const target = process.argv[2] ?? join(root, "docs/images/console.png");
const size = { width: 1440, height: 920 };
const bytesMax = 200_000;
/** The time for which the load runs before the zone fails, and again after its leaders have moved. */
const watchMs = 25_000;
const timeoutMs = 120_000;

if (browserPath === undefined) {
  process.stderr.write("picture: Chromium is missing; install it with `apt-get install chromium`.\n");
  process.exit(1);
}

await using cluster = await startCluster();
const browser = await chromium.launch({ executablePath: browserPath, args: ["--no-sandbox", "--disable-gpu"] });
try {
  const page = await browser.newPage({ viewport: size, colorScheme: "light", reducedMotion: "reduce" });
  page.setDefaultTimeout(timeoutMs);
  await page.goto(cluster.console);
  await page.click("#drill button[type=submit]");
  await page.waitForSelector("text=Heal and check");
  await page.click('#timeline [aria-label="Zoom in"]');
  await page.waitForTimeout(watchMs);
  await page.click(`[aria-label="Kill ${await busiestZone()}"]`);
  await page.waitForSelector("#events >> text=/leaders? moved in .* calls/");
  await page.waitForTimeout(watchMs);
  await page.mouse.move(0, 0);
  await page.screenshot({ path: target });
} finally {
  await browser.close();
}
const bytes = statSync(target).size;
process.stdout.write(`${target}: ${Math.ceil(bytes / 1000)} KB\n`);
if (bytes > bytesMax) {
  process.stderr.write(`picture: the image is larger than ${bytesMax / 1000} KB\n`);
  process.exitCode = 1;
}

async function busiestZone(): Promise<string> {
  const { nodes } = await (await fetch(`${cluster.console}/api/status`)).json() as ClusterStatus;
  return nodes.toSorted((one, other) => other.leading - one.leading)[0]?.zone ?? "az-2";
}
