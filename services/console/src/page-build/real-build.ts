// Builds the console's page. With a folder as its argument it writes the files there, as the image's build does.
// Without one it prints them as JSON, for the console of a checkout.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildPage } from "./build-page.ts";

const [folder] = process.argv.slice(2);
const { files } = await buildPage(join(import.meta.dirname, "..", "..", "..", ".."));
if (folder === undefined) process.stdout.write(JSON.stringify(files));
else {
  mkdirSync(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}
