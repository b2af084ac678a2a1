// Serves the lab (packages/lab) under /lab/. Its files are fetched and compressed when they are first wanted, and then
// kept, so a console that no browser visits starts and runs as without it.
import { gzipSync } from "node:zlib";
import { failure, type HttpHandler } from "@azimuth/operator/http.ts";

/** The texts of the lab's files by their names. */
export type LabFiles = () => Promise<Readonly<Record<string, string>>>;

/** As the console's own, but a verdict's proof is a picture made in the tab. */
const policy = "default-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

export interface LabRoute {
  readonly serve: HttpHandler;
  /** Begins to fetch the files, so that they are there when the lab is opened. A failure is told by `serve`. */
  prepare(): void;
}

export function createLabRoute(labFiles: LabFiles, contentTypes: Readonly<Record<string, string>>): LabRoute {
  const load = async () =>
    new Map(Object.entries(await labFiles()).map(([name, text]) => [name, { text, packed: gzipSync(text) }]));
  let loading: Promise<Awaited<ReturnType<typeof load>> | Error> | undefined;
  const loadOnce = () => (loading ??= load().catch((error: unknown) => {
    loading = undefined;
    return error as Error;
  }));
  const serve: HttpHandler = async ({ path, headers }) => {
    if (path === "/lab") return { status: 302, body: "", headers: { location: "lab/" } as Record<string, string> };
    const files = await loadOnce();
    if (files instanceof Error) return failure(500, `The lab cannot be built: ${files.message}`);
    const name = path.slice("/lab/".length) || "index.html";
    const file = files.get(name);
    if (file === undefined) return failure(404, "There is no such page.");
    const isPacked = /\bgzip\b/.test(headers["accept-encoding"] ?? "");
    return {
      status: 200, body: isPacked ? file.packed : file.text, contentType: contentTypes[name.split(".").at(-1) ?? ""],
      headers: { "content-security-policy": policy, ...(isPacked ? { "content-encoding": "gzip" } : {}) },
    };
  };
  return { serve, prepare: () => void loadOnce() };
}
