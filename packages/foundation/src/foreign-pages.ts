// Decides which web pages may use an endpoint whose key is no secret. Any page that the user opens can send requests to
// this machine, and a signature does not stop it if the key is published or unchecked. Pages on localhost are the
// user's own, and so are those of --allow-origins.
import { FlagError } from "./flags.ts";
import { isHostAmong, isPlainHost } from "./operators-port.ts";

type Headers = Readonly<Record<string, string | readonly string[] | undefined>>;

export interface PageRule {
  /** The origins of --allow-origins, which may include "*" and "null". */
  readonly origins: readonly string[];
  /** The dotted host names by which the endpoint is known. */
  readonly names: readonly string[];
}

const localOrigin = /^[a-z][\w+.-]*:\/\/(([\w-]+\.)*localhost|127(\.\d{1,3}){3}|0\.0\.0\.0|\[::1\])(:\d+)?$/i;
/** Nobody can register a name under .internal, as of host.docker.internal, and only LocalStack one of the others. */
const reservedHost = /(\.internal|(^|\.)localhost(\.localstack\.cloud)?)(:\d+)?$/i;
/** The secret keys in docker-compose.yml, in this project's manual and in that of AWS. */
const publishedSecrets: ReadonlySet<string> = new Set([
  "azimuth-compose-secret",
  "a-long-secret",
  "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
]);

export function isPublishedSecret(secretAccessKey: string): boolean {
  return publishedSecrets.has(secretAccessKey);
}

/** Returns the reason for refusing a request of a foreign page, or undefined for any other request. */
export function refusePage({ origins, names }: PageRule, method: string, headers: Headers): string | undefined {
  const origin = (headers["origin"] ?? reboundOrigin(names, method, headers))?.toString().toLowerCase();
  if (origin === undefined || localOrigin.test(origin)) return undefined;
  if (origins.includes("*") || origins.includes(origin)) return undefined;
  return (
    "This cluster has no secret key, so it serves only web pages on localhost. " +
    `To admit this page, start it with --allow-origins ${origin}`
  );
}

/**
 * A page whose name was made to resolve to this machine (DNS rebinding) sends its GETs without an Origin. They have
 * that name as their Host, and an Accept-Language, which a page cannot remove and no AWS SDK sends.
 */
function reboundOrigin(names: readonly string[], method: string, headers: Headers): string | undefined {
  if ((method !== "GET" && method !== "HEAD") || headers["accept-language"] === undefined) return undefined;
  const host = String(headers["host"] ?? headers[":authority"] ?? "localhost");
  return isPlainHost(host) || reservedHost.test(host) || isHostAmong(host, names) ? undefined : `http://${host}`;
}

/** Parses the value of --allow-origins into origins as browsers send them. Throws a FlagError. */
export function originsIn(text = ""): readonly string[] {
  return (text.match(/[^\s,]+/g) ?? []).map((entry) => {
    if (entry === "*" || entry === "null") return entry;
    if (!/^[a-z][\w+.-]*:\/\/[^/?#@*]*\/?$/i.test(entry) || !URL.canParse(entry)) {
      throw new FlagError(`--allow-origins lists origins such as https://app.example.com, or *, not "${entry}"`);
    }
    const { protocol, host } = new URL(entry);
    return `${protocol}//${host}`.toLowerCase();
  });
}
