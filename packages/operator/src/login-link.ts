// Puts a console's generated login into its address, as http://127.0.0.1:8080/login/PASSWORD, for systems that cannot
// tell the user of a connection. A program appends its paths to that address as to any other. A browser is redirected
// to the page's usual address with a cookie, so that the password leaves the address bar and plain links work too.
import { hasValidLogin, type Login } from "@azimuth/foundation/tls/real-login.ts";
import { type HttpReply, loginHeaders } from "./http.ts";

const cookieSeconds = 365 * 86_400;

/** Returns the address of a console with its generated `login`, NAME:PASSWORD. */
export function loginLink(console: string, login: string): string {
  return `${console}/login/${passwordOf(login)}`;
}

/** Splits a request's path into the password of a link, if it has one, and the path of the route. */
export function splitLink(path: string): { readonly password: string | undefined; readonly path: string } {
  const [, password, rest = "/"] = /^\/login\/(\w+)(\/.*)?$/.exec(path) ?? [];
  return password === undefined ? { password, path } : { password, path: rest };
}

/** Returns the password in the cookie of the console on `port`. Browsers share cookies among the ports of a host. */
export function passwordInCookie(cookies: string | undefined, port: number): string | undefined {
  return new RegExp(`(?:^|; *)azimuth-login-${port}=(\\w+)`).exec(cookies ?? "")?.[1];
}

export function isPasswordOf({ text }: Login, password: string | undefined): boolean {
  if (password === undefined) return false;
  return hasValidLogin(loginHeaders(`${text.split(":", 1)[0]}:${password}`)["authorization"], { text });
}

/** Returns the response that logs a browser in, and sends it to `target`, a path with its query. */
export function redirectWithCookie({ text }: Login, port: number, target: string): HttpReply {
  const cookie = `azimuth-login-${port}=${passwordOf(text)}; Path=/; Max-Age=${cookieSeconds}; HttpOnly; SameSite=Lax`;
  // A second slash would name another host.
  return { status: 303, body: "", headers: { location: target.replace(/^[/\\]*/, "/"), "set-cookie": cookie } };
}

function passwordOf(login: string): string {
  return login.slice(login.indexOf(":") + 1);
}
