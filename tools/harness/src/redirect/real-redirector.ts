// The server of `--redirect`, to which the hooks send the DynamoDB requests that a program meant for an emulator. It
// passes them to the cluster, and keeps the emulators' tables apart (emulator-tables.ts). The program sees every
// fault as it is: a broken connection breaks its own, and a wrong checksum stays wrong.
import http, { type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { crc32 } from "node:zlib";
import { serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import type { Json } from "../data/item.ts";
import type { ApplicationTarget } from "../environment/application-environment.ts";
import { createPageFilter } from "../guard/real-foreign-pages.ts";
import { listen, type Listener } from "../guard/real-listeners.ts";
import { EmulatorTables } from "./emulator-tables.ts";
import { endpointHeader, withCommonHost } from "./local-endpoints.ts";
import { ClusterClient } from "./real-cluster-client.ts";
import { RealEmulator } from "./real-emulator.ts";

/** Twice the size that the cluster accepts, so that the cluster is the one that rejects a large request. */
const bodyBytesMax = 32 << 20;

/** Calls `onNonEmulator` once for each `host:port` whose call it passes on while no emulator answers there. */
export async function startRedirector(
  target: ApplicationTarget,
  onNonEmulator: (host: string) => void,
): Promise<Listener> {
  const cluster = new ClusterClient(target);
  const tables = new EmulatorTables((name) => cluster.database.deleteTable(name));
  const emulatorByHost = new Map<string, RealEmulator>();
  const reported = new Set<RealEmulator>();

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { headers } = request;
    const abandoned = new AbortController();
    response.once("close", () => response.writableFinished || abandoned.abort());
    const given = await readBody(request);
    const endpoint = withCommonHost(new URL(String(headers[endpointHeader] ?? `http://${headers.host}`)));
    const emulator = emulatorByHost.get(endpoint.host) ?? new RealEmulator(endpoint, headers);
    emulatorByHost.set(endpoint.host, emulator);
    const operation = String(headers["x-amz-target"]).replace(/^.*\./, "");
    const translation = await tables.translate(emulator, operation, parseObject(given));
    if (!emulator.isPresent && !reported.has(emulator)) {
      reported.add(emulator);
      onNonEmulator(endpoint.host);
    }
    const body = translation.request === undefined ? given : Buffer.from(JSON.stringify(translation.request));
    await relay(await cluster.send(headers, body, abandoned.signal), response, translation.response);
  }

  const refusesPage = createPageFilter();
  const server = http.createServer({ requestTimeout: 0, keepAliveTimeout: 0 }, (request, response) => {
    if (refusesPage(request, response)) return;
    // SDKs retry after a closed connection, as they would if they had reached the cluster themselves.
    serve(request, response).catch(() => response.destroy());
  });
  const listener = await listen(serveOnlyOwner(server), "127.0.0.1", 0);
  return {
    port: listener.port,
    async close() {
      await listener.close();
      cluster.close();
      await Promise.all([...emulatorByHost.values()].map((emulator) => emulator.close()));
    },
  };
}

async function readBody(request: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    if (bytes <= bodyBytesMax) chunks.push(chunk);
    bytes += chunk.length;
  }
  return Buffer.concat(chunks);
}

/** The cluster gives the error for a body that is no JSON object. */
function parseObject(body: Buffer): Json {
  try {
    return { ...(JSON.parse(body.toString()) as Json) };
  } catch {
    return {};
  }
}

async function relay(
  reply: IncomingMessage,
  response: ServerResponse,
  translate: ((body: string) => string) | undefined,
): Promise<void> {
  const { connection: _connection, "keep-alive": _keepAlive, "transfer-encoding": _coding, ...headers } = reply.headers;
  const status = reply.statusCode ?? 502;
  if (translate === undefined) return pipeline(reply, response.writeHead(status, headers));
  const original = await buffer(reply);
  const isJson = headers["content-type"]?.includes("json") === true;
  const body = isJson ? Buffer.from(translate(original.toString())) : original;
  if (headers["x-amz-crc32"] === String(crc32(original))) headers["x-amz-crc32"] = String(crc32(body));
  response.writeHead(status, { ...headers, "content-length": body.length }).end(body);
}
