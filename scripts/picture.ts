// npm run picture: makes docs/images/console.png, the README's picture of the console. It does on the real page of a
// fresh cluster what a newcomer does: it starts the built-in load, cuts the power of az-2, and looks when the leaders
// have moved. It needs Chromium; every process that it starts ends with it.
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
/** The load runs so long before the zone goes, and after its leaders have moved. */
const watchMs = 20_000;
const patienceMs = 120_000;

if (browserPath === undefined) {
  process.stderr.write("picture: there is no Chromium; `apt-get install chromium` brings it.\n");
  process.exit(1);
}

await using cluster = await startCluster();
const browser = await chromium.launch({ executablePath: browserPath, args: ["--no-sandbox", "--disable-gpu"] });
try {
  const page = await browser.newPage({ viewport: size, colorScheme: "light" });
  page.setDefaultTimeout(patienceMs);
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
  process.stderr.write(`picture: it has more than ${bytesMax / 1000} KB\n`);
  process.exitCode = 1;
}
