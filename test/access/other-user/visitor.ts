// A process that becomes the given user, sends requests to ports and Unix sockets, and reads files. It takes a Visit as
// JSON on standard input, and prints the Findings. It changes its user itself, because that user may be unable to read
// the checkout.
import { accessSync, constants, readdirSync, readFileSync, statSync } from "node:fs";
import { Agent, request, type IncomingMessage } from "node:http";
import { Agent as SecureAgent, request as requestSecurely } from "node:https";
import { connect } from "node:net";
import { join } from "node:path";
import { json, text } from "node:stream/consumers";

export interface Probe {
  readonly method: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  readonly isSecure?: boolean;
}

export interface Port {
  readonly host: string;
  readonly port: number;
}

export interface Visit {
  readonly user: number;
  readonly ports: readonly (Port & { readonly probes: readonly Probe[] })[];
  readonly sockets: readonly string[];
  /** Files and folders, which are read with all that they contain. */
  readonly paths: readonly string[];
}

export interface Findings {
  /** The status is 0 if the connection was closed without a response. */
  readonly responses: readonly (Port & { readonly probe: Probe; readonly status: number; readonly body: string })[];
  readonly openSockets: readonly string[];
  readonly textByFile: Readonly<Record<string, string>>;
  readonly writable: readonly string[];
}

const visit = (await json(process.stdin)) as Visit;
process.setgroups?.([]);
process.setgid?.(visit.user);
process.setuid?.(visit.user);
const agent = new Agent({ keepAlive: true });
// The visitor cannot read the certificate authority.
const secureAgent = new SecureAgent({ keepAlive: true, rejectUnauthorized: false });
const textByFile: Record<string, string> = {};
const writable: string[] = [];
for (const path of visit.paths) read(path);
const responses = await Promise.all(
  visit.ports.map(async ({ probes, ...port }) => {
    const ofPort = [];
    for (const probe of probes) ofPort.push({ ...port, probe, ...(await send(port, probe)) });
    return ofPort;
  }),
);
const reached = await Promise.all(visit.sockets.map(canConnect));
const openSockets = visit.sockets.filter((_, position) => reached[position]);
const findings: Findings = { responses: responses.flat(), openSockets, textByFile, writable };
process.stdout.write(JSON.stringify(findings), () => process.exit(0));

function read(path: string): void {
  attempt(() => {
    accessSync(path, constants.W_OK);
    writable.push(path);
  });
  attempt(() => {
    const found = statSync(path);
    if (found.isFile()) textByFile[path] = readFileSync(path, "latin1");
    if (found.isDirectory()) for (const name of readdirSync(path)) read(join(path, name));
  });
}

/** Ignores a refusal, and a file that has disappeared. */
function attempt(access: () => void): void {
  try {
    access();
  } catch (error) {
    if (!["EACCES", "EPERM", "ENOENT", "ESRCH"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}

function send(port: Port, { body, isSecure, ...probe }: Probe): Promise<{ status: number; body: string }> {
  return new Promise((resolve) => {
    const closed = (): void => resolve({ status: 0, body: "" });
    const options = { ...port, ...probe, headers: { "content-type": "application/json", ...probe.headers } };
    (isSecure ? requestSecurely({ ...options, agent: secureAgent }) : request({ ...options, agent }))
      .on("response", (response: IncomingMessage) =>
        text(response).then((received) => resolve({ status: response.statusCode ?? 0, body: received }), closed),
      )
      .on("connect", ({ statusCode = 0 }, socket) => {
        socket.destroy();
        resolve({ status: statusCode, body: "" });
      })
      .on("error", closed)
      .end(body);
  });
}

function canConnect(path: string): Promise<boolean> {
  return new Promise((resolve) =>
    connect(path)
      .on("connect", () => resolve(true))
      .on("error", () => resolve(false)),
  );
}
