// Opens the machine's Chromium for tests of the page.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { chromium, type Browser } from "playwright-core";
import { buildPage, type BuiltPage } from "../src/page-build/build-page.ts";

const browserPath = ["/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome"].find(existsSync);

export const needsBrowser = { skip: browserPath === undefined ? "no Chromium is installed" : false };

export function openBrowser(...flags: readonly string[]): Promise<Browser> {
  return chromium.launch({
    executablePath: browserPath ?? "",
    args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking", ...flags],
  });
}

let built: Promise<BuiltPage> | undefined;

/** Returns the files of the page, which are built once in each process. */
export async function pageFiles(): Promise<BuiltPage["files"]> {
  return (await (built ??= buildPage(join(import.meta.dirname, "..", "..", "..")))).files;
}
