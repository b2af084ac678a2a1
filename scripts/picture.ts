// npm run picture: generates docs/images/console.png, the README's screenshot of the console. It opens the console of a
// fresh cluster, starts the built-in load, cuts the power of az-2, and takes the screenshot after the leaders have
// moved. It needs Chromium, and stops every process that it starts.
//   npm run picture -- [FILE.png]
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { startCluster } from "@azimuth/cli/start-cluster.ts";
import { root } from "./source-files.ts";

const browserPath = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"].find(existsSync);
const target = process.argv[2] ?? join(root, "docs/images/console.png");
const size = { width: 1280, height: 925 };
const bytesMax = 200_000;
/** The time for which the load runs before the zone fails, and again after its leaders have moved. */
const watchMs = 20_000;
const timeoutMs = 120_000;

if (browserPath === undefined) {
  process.stderr.write("picture: Chromium is missing; install it with `apt-get install chromium`.\n");
  process.exit(1);
}

await using cluster = await startCluster();
const browser = await chromium.launch({ executablePath: browserPath, args: ["--no-sandbox", "--disable-gpu"] });
try {
  const page = await browser.newPage({ viewport: size, colorScheme: "light" });
  page.setDefaultTimeout(timeoutMs);
  await page.goto(cluster.console);
  await page.click("#drill button[type=submit]");
  await page.waitForSelector("text=Heal and check");
  await page.waitForTimeout(watchMs);
  await page.click('[aria-label="Kill az-2"]');
  await page.waitForSelector("#events >> text=/leaders? moved in .* calls/");
  await page.waitForTimeout(watchMs);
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
