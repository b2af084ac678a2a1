// Forwards one HTTP request, for the load balancer and the relays, and reports how the exchange ended.
import type { Agent, IncomingMessage, ServerResponse } from "node:http";
import { createProxyServer } from "httpxy";

export interface Forwarding {
  readonly target: URL;
  readonly agent: Agent;
  /** Whether the Host header becomes the target's. */
  readonly changeOrigin?: boolean;
  /** Whether the X-Forwarded headers are added. */
  readonly xfwd?: boolean;
  /** The target's connection is closed if it is idle for this long. */
  readonly proxyTimeout?: number;
  /** Is called if the target fails before its response begins. It must end or destroy the response. */
  onError(): void;
  /** Is called once, when the response is complete or the connection to the client has closed. */
  onEnd(result: Forwarded): void;
}

export interface Forwarded {
  /** The target's status; 0 if its response did not begin. */
  readonly status: number;
  /** "abandoned" means that the client closed the connection, and "broken" that the target did. */
  readonly end: "complete" | "abandoned" | "broken";
  /** The start of the body, if the status is 400 or more. */
  readonly body: string;
}

interface Progress {
  status: number;
  isBroken: boolean;
  body: string;
}

const bodyCharactersMax = 1_000;
const progressByResponse = new WeakMap<object, Progress>();

const proxy = createProxyServer().on("proxyRes", (incoming, _request, response) => {
  const progress = progressByResponse.get(response) as Progress;
  progress.status = incoming.statusCode ?? 0;
  incoming.once("error", () => (progress.isBroken ||= !(response as ServerResponse).destroyed));
  // The head must reach the client even if the body stalls. Most bodies have arrived by the next turn.
  setImmediate(() => incoming.complete || (response as ServerResponse).flushHeaders());
  if (progress.status < 400 || incoming.headers["content-encoding"] !== undefined) return;
  incoming.on("data", (chunk: Buffer) => {
    if (progress.body.length < bodyCharactersMax) progress.body += chunk.toString("utf8", 0, bodyCharactersMax);
  });
});

export function forward(request: IncomingMessage, response: ServerResponse, forwarding: Forwarding): void {
  const { onError, onEnd, ...options } = forwarding;
  const progress: Progress = { status: 0, isBroken: false, body: "" };
  progressByResponse.set(response, progress);
  // Java's client offers HTTP/2 in this header, and continues with HTTP/1.1 if the offer is ignored.
  delete request.headers.upgrade;
  response.once("close", () => {
    const end = progress.isBroken ? "broken" : response.writableFinished ? "complete" : "abandoned";
    onEnd({ status: progress.status, end, body: progress.body });
  });
  proxy.web(request, response, options).catch(() => {
    if (response.destroyed || request.socket.destroyed) return;
    progress.isBroken = true;
    if (progress.status === 0) onError();
    else response.destroy();
  });
}
