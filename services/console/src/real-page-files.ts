// Provides the files of the console's page and of the lab. The npm package ships both, and the image the page. In a
// checkout a child process builds them from the sources, so the bundler takes no memory afterwards.
import { execFile } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

type Files = Record<string, string>;

const isPackaged = !import.meta.url.endsWith(".ts");
const buildLimits = { maxBuffer: 32 << 20, timeout: 120_000 };

export async function pageFiles(): Promise<Files> {
  if (isPackaged) return filesIn("page");
  if (existsSync(join(import.meta.dirname, "..", "built-page"))) return filesIn("built-page");
  return build(join(import.meta.dirname, "page-build", "real-build.ts"));
}

export async function labFiles(): Promise<Files> {
  if (isPackaged) return filesIn("lab");
  return build(join(import.meta.dirname, "..", "..", "..", "tools", "lab", "src", "build", "main.ts"), "--json");
}

function filesIn(name: string): Files {
  const folder = join(import.meta.dirname, "..", name);
  return Object.fromEntries(readdirSync(folder).map((file) => [file, readFileSync(join(folder, file), "utf8")]));
}

async function build(...command: readonly string[]): Promise<Files> {
  // The bundler runs for up to a second, and would spend a quarter of it on garbage collection.
  const options = { ...buildLimits, env: { ...process.env, GOGC: "off" } };
  const { stdout } = await promisify(execFile)(process.execPath, command, options);
  return JSON.parse(stdout) as Files;
}
