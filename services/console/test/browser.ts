// Opens the machine's Chromium for tests of the page.
import { existsSync } from "node:fs";
import { chromium, type Browser } from "playwright-core";

const browserPath = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"].find(existsSync);

export const needsBrowser = { skip: browserPath === undefined ? "no Chromium is installed" : false };

export function openBrowser(...flags: readonly string[]): Promise<Browser> {
  return chromium.launch({
    executablePath: browserPath ?? "",
    args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking", ...flags],
  });
}
