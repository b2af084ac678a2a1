// Decides which requests the ports for operators accept: those of every tool that reaches them, and none of a web
// page that the operator's browser happens to show. admin-server.ts asks it, and so do the host agent and the
// console. Such a page is known by what browsers add to its requests:
//
//   - Whatever changes something names its origin. Only the console has a page of its own, which may press its buttons.
//   - A page whose host name was made to point here (DNS rebinding) asks for that name, which has dots.
//
// What is told to callers on this machine only asks for both, and for an address that is this machine's own.

/** What a request says of its sender. */
export interface Sender {
  readonly method: string;
  /** The headers of these names. */
  readonly host: string | undefined;
  readonly origin: string | undefined;
}

interface PortRule {
  /** False: the request must name this host by an address, as localhost, or by a name without dots. */
  readonly servesAnyHost: boolean;
  readonly hasPage: boolean;
}

export const operatorsPorts = {
  /** Of a node or router. */
  process: { servesAnyHost: false, hasPage: false },
  agent: { servesAnyHost: false, hasPage: false },
  console: { servesAnyHost: false, hasPage: true },
} as const satisfies Readonly<Record<string, PortRule>>;

/** What about a request gives a foreign page away; undefined when it may pass. */
export function findForeign(port: PortRule, { method, host = "", origin }: Sender): "host" | "origin" | undefined {
  if (!port.servesAnyHost && !isPlainHost(host)) return "host";
  if (method === "GET" || method === "HEAD" || origin === undefined) return undefined;
  return port.hasPage && [`http://${host}`, `https://${host}`].includes(origin) ? undefined : "origin";
}

/**
 * Whether a node or router serves this request although its Host has dots or is absent. A browser always sends a Host
 * and has no certificate of the cluster. Monitors on other machines use names of their own.
 */
export function isExemptFromHostRule(
  { route, host, isMember }: { readonly route: string; readonly host: string | undefined; readonly isMember: boolean },
  ownNames: readonly string[],
): boolean {
  if (isMember || host === undefined || route === "GET /health" || route === "GET /metrics") return true;
  const name = host.replace(/:\d+$/, "").toLowerCase();
  return ownNames.some((own) => own.toLowerCase() === name);
}

/** Of a socket's address, or of the host in a flag. */
export function isLoopback(host = ""): boolean {
  return /^((::ffff:)?127(\.\d{1,3}){3}|::1|localhost)$/i.test(host);
}

/** Whether a tool on this very machine asks. `address`: where the connection comes from. */
export function isOnThisMachine(address: string | undefined, { host = "", origin }: Omit<Sender, "method">): boolean {
  return isLoopback(address) && origin === undefined && isOwnHost(host);
}

/** A loopback address or localhost, with an optional port. */
function isOwnHost(host: string): boolean {
  return /^(127(\.\d{1,3}){3}|\[::1\]|localhost)(:\d+)?$/i.test(host);
}

/** An IP address, localhost, or a name without dots, as container networks have; each with an optional port. */
function isPlainHost(host: string): boolean {
  return /^(\[[0-9a-f:.]+\]|\d{1,3}(\.\d{1,3}){3}|[a-z0-9_-]+|[a-z0-9-]+\.localhost)(:\d+)?$/i.test(host);
}
