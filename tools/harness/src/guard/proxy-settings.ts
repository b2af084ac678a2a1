// Reads the user's proxy settings, and builds those that send a program through the guard's proxy (real-proxy.ts).
import { domains, isLoopbackHost, isRefusedHost, plainHost } from "../../hooks/node/aws-hosts.cjs";
import { noProxyEntries, noProxyVariables } from "../environment/application-environment.ts";
import type { Environment } from "../programs/program.ts";

export interface UserProxies {
  readonly http: URL | undefined;
  readonly https: URL | undefined;
  /** The hosts that the user reaches directly, as entries of NO_PROXY. */
  readonly exclusions: readonly string[];
}

export const proxyNames: readonly string[] = ["HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy"];

/** Returns undefined if the guard's proxy cannot forward to the user's, as to a SOCKS proxy. */
export function userProxies(environment: Environment): UserProxies | undefined {
  try {
    const [http, https] = ["http", "https"].map((scheme) => proxyOf(environment, scheme));
    const isHttp = [http, https].every((url) => url === undefined || /^https?:$/.test(url.protocol));
    return isHttp ? { http, https, exclusions: exclusionsOf(environment) } : undefined;
  } catch {
    return undefined;
  }
}

function proxyOf(environment: Environment, scheme: string): URL | undefined {
  const names = [`${scheme}_proxy`, "all_proxy"].flatMap((name) => [name, name.toUpperCase()]);
  const text = names.map((name) => environment[name]).find(Boolean);
  if (text) return new URL(text.includes("://") ? text : `http://${text}`);
  const host = javaProperty(environment, `${scheme}.proxyHost`);
  const port = javaProperty(environment, `${scheme}.proxyPort`) ?? (scheme === "https" ? 443 : 80);
  return host ? new URL(`http://${host}:${port}`) : undefined;
}

function exclusionsOf(environment: Environment): readonly string[] {
  return [...noProxyEntries(environment), ...(javaProperty(environment, "http.nonProxyHosts")?.split("|") ?? [])];
}

function javaProperty(environment: Environment, name: string): string | undefined {
  const words = environment["JAVA_TOOL_OPTIONS"]?.replaceAll(/["']/g, "").split(/\s+/);
  return words?.findLast((word) => word.startsWith(`-D${name}=`))?.split("=")[1];
}

/** Returns the hosts that the user has allowed. */
export function listedHosts(environment: Environment): readonly string[] {
  return (environment["AZIMUTH_ALLOW_HOSTS"]?.match(/[^\s,]+/g) ?? []).map(plainHost);
}

/** Returns the user's proxy for a URL, or undefined for a direct connection. */
export function proxyFor({ http, https, exclusions }: UserProxies, url: URL): URL | undefined {
  const host = plainHost(url.hostname);
  const isSecure = url.protocol === "https:";
  const names = [host, `${host}:${url.port || (isSecure ? 443 : 80)}`];
  const matches = (entry: string): boolean =>
    entry.endsWith("*")
      ? host.startsWith(entry.slice(0, -1))
      : names.some((name) => `.${name}`.endsWith(`.${domainOf(entry)}`));
  if (isLoopbackHost(host) || exclusions.some(matches)) return undefined;
  return isSecure ? https : http;
}

/** Returns the variables for a guard's proxy on `port`. That proxy applies the exclusions that could cover AWS. */
export function proxyVariables(environment: Environment, endpoint: string, port: number): Environment {
  const local = [...new Set([plainHost(new URL(endpoint).hostname), "127.0.0.1", "localhost", "0.0.0.0"])];
  const javaOptions = [
    environment["JAVA_TOOL_OPTIONS"],
    ...["http", "https"].map((scheme) => `-D${scheme}.proxyHost=127.0.0.1 -D${scheme}.proxyPort=${port}`),
    `-Dhttp.nonProxyHosts=${local.join("|")}`,
  ];
  return {
    ...Object.fromEntries(proxyNames.map((name) => [name, `http://127.0.0.1:${port}`])),
    ...noProxyVariables([...local, "::1", ...noProxyEntries(environment).filter((entry) => !mayCoverAws(entry))]),
    JAVA_TOOL_OPTIONS: javaOptions.filter(Boolean).join(" "),
    // A Gradle daemon would keep the address of this proxy for later builds.
    GRADLE_OPTS: [environment["GRADLE_OPTS"], "-Dorg.gradle.daemon=false"].filter(Boolean).join(" "),
  };
}

export function mayCoverAws(entry: string): boolean {
  const suffix = domainOf(entry).replace(/:\d+$/, "");
  return (
    isRefusedHost(suffix) ||
    domains.some((domain) => domain.endsWith(suffix)) ||
    /\*|^(169\.254\.|\[?fd00:)/.test(suffix)
  );
}

function domainOf(entry: string): string {
  return entry.toLowerCase().replace(/^\*?\.?/, "");
}
