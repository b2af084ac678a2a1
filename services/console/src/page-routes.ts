// Serves the two applications for a browser: the console's page under /, and the lab (tools/lab) under /lab/. The
// files of each are loaded and compressed on first use and then cached, so they cost nothing until a browser asks.
import { gzipSync } from "node:zlib";
import { acceptsGzip, failure, type HttpRequest, type Reply } from "@azimuth/operator/http.ts";
import type { Handlers } from "./api/routes.ts";

/** Returns the contents of an application's files by name. */
export type BuiltFiles = () => Promise<Readonly<Record<string, string>>>;

export interface PageDeps {
  /** The files of the console's page. Without them, only the API is served. */
  readonly pageFiles?: BuiltFiles;
  /** The lab's files. Without them, /lab/ is not served. */
  readonly labFiles?: BuiltFiles;
}

type ServeFile = (name: string, request: HttpRequest) => Promise<Reply<string | Uint8Array>>;

const contentTypes: Readonly<Record<string, string>> = {
  html: "text/html; charset=utf-8",
  css: "text/css; charset=utf-8",
  js: "text/javascript; charset=utf-8",
  svg: "image/svg+xml",
};

/** The console's content security policy, plus data URLs for the history diagrams that the lab generates. */
const labPolicy =
  "default-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

export function pageRoutes({ pageFiles, labFiles }: PageDeps) {
  const page = serveFiles("The page", pageFiles, ({ isGuest }) => (isGuest === true ? ' class="is-guest"' : ""));
  // The same files on a web host have no console to link to.
  const lab = serveFiles("The lab", labFiles, () => ' data-console="../"', { "content-security-policy": labPolicy });
  return {
    "GET /": (_, request) => page("", request),
    "GET /*": page,
    "GET /lab": () => ({ status: 302, body: "", headers: { location: "lab/" } }),
    "GET /lab/*": lab,
  } satisfies Partial<Handlers>;
}

/** `bodyAttributes` returns what to add to the `<body>` of index.html. */
function serveFiles(
  title: string,
  builtFiles: BuiltFiles | undefined,
  bodyAttributes: (request: HttpRequest) => string,
  headers: Readonly<Record<string, string>> = {},
): ServeFile {
  const load = async () =>
    new Map(
      Object.entries((await builtFiles?.()) ?? {}).map(([name, text]) => [name, { text, packed: gzipSync(text) }]),
    );
  let loading: Promise<Awaited<ReturnType<typeof load>> | Error> | undefined;
  return async (given, request) => {
    const name = given || "index.html";
    const contentType = /^[\w-]+\.(html|css|js|svg)$/.test(name) ? contentTypes[name.split(".")[1]!] : undefined;
    if (contentType === undefined) return failure(404, "There is no such page.");
    const files = await (loading ??= load().catch((error: unknown) => {
      loading = undefined;
      return error as Error;
    }));
    if (files instanceof Error) return failure(500, `${title} cannot be built: ${files.message}`);
    const file = files.get(name);
    if (file === undefined) return failure(404, "There is no such page.");
    const reply = { status: 200, contentType, headers };
    if (name === "index.html")
      return { ...reply, body: file.text.replace("<body>", `<body${bodyAttributes(request)}>`) };
    if (!acceptsGzip(request.headers)) return { ...reply, body: file.text };
    return { ...reply, body: file.packed, headers: { ...headers, "content-encoding": "gzip" } };
  };
}
