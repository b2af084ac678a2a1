// Keeps one user's cookies by name, path and expiry (RFC 6265). All requests go to one host over loopback, so `Domain`,
// `Secure` and `SameSite` restrict nothing.
import { stickyCookie } from "../spec.ts";
import type { Exchange } from "./exchange.ts";
import { cookiesOf } from "./responses.ts";

export interface Cookie {
  readonly name: string;
  readonly value: string;
  readonly path: string;
  /** Milliseconds since 1970. */
  readonly expiresAt: number;
}

/** The limit of browsers for one site. */
const cookiesMax = 180;

/** Returns the cookies that a response sets, except the load balancer's. */
export function cookiesSetBy({ message, outcome, ended }: Exchange): readonly Cookie[] {
  const lines = [outcome.headers["set-cookie"] ?? []].flat();
  return cookiesOf(outcome).map(([name, value], position) => {
    const attribute = (pattern: RegExp): string | undefined => pattern.exec(lines[position] ?? "")?.[1]?.trim();
    const seconds = attribute(/;\s*max-age=(-?\d+)/i);
    const at = seconds === undefined ? Date.parse(attribute(/;\s*expires=([^;]+)/i) ?? "")
      : ended + 1_000 * Number(seconds);
    const path = attribute(/;\s*path=(\/[^;]*)/i) ?? (withoutQuery(message.path).replace(/\/[^/]*$/, "") || "/");
    return { name, value, path, expiresAt: Number.isNaN(at) ? Infinity : at };
  }).filter(({ name }) => name !== "" && name !== stickyCookie);
}

export function mergeCookies(older: readonly Cookie[], newer: readonly Cookie[]): readonly Cookie[] {
  return [...new Map([...older, ...newer].map((each) => [`${each.name};${each.path}`, each])).values()]
    .slice(-cookiesMax);
}

/** Returns the cookies that a request sends, those with longer paths first. */
export function cookiesFor(cookies: readonly Cookie[], target: string, now: number): readonly Cookie[] {
  const own = withoutQuery(target);
  return cookies
    .filter(({ path, expiresAt }) => expiresAt > now && (own === path || own.startsWith(path.replace(/\/?$/, "/"))))
    .sort((one, other) => other.path.length - one.path.length);
}

function withoutQuery(target: string): string {
  return target.replace(/\?.*/s, "");
}
