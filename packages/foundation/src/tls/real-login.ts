// The login of a console or a host agent: NAME:PASSWORD, with HTTP Basic authentication. A port that others can
// reach is never left unprotected by oversight: if no login is given, one is generated.
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { FlagError, type FlagValues } from "../flags.ts";
import { folderSecret } from "./real-certificates.ts";

export const loginFlags = { login: { kind: "text" }, "no-login": { kind: "boolean" } } as const;

export interface LoginOptions {
  readonly given: string | undefined;
  /** True if something else protects the port, so that no login is generated. A given one still applies. */
  readonly isWaived: boolean;
}

export interface Login {
  /** The login as NAME:PASSWORD. */
  readonly text: string;
  /** False if the owner need not log in on loopback (real-caller.ts). A link or a cookie may then hold the login. */
  readonly isAskedOnLoopback: boolean;
}

export function loginIn({ login, "no-login": isWaived }: FlagValues<typeof loginFlags>): LoginOptions {
  return { given: checkedLogin("login", login), isWaived };
}

/** Returns the value of a console's --guest-login, if it has one. */
export function guestLoginIn(text: string, { given, isWaived }: LoginOptions): string | undefined {
  const guestLogin = checkedLogin("guest-login", text);
  if (guestLogin === undefined) return undefined;
  if (guestLogin === given) throw new FlagError("--guest-login must differ from --login");
  if (isWaived && given === undefined) {
    throw new FlagError("--guest-login needs --login, because --no-login gives every caller full access");
  }
  return guestLogin;
}

function checkedLogin(flag: string, text: string): string | undefined {
  if (text !== "" && !/^[^:]+:./.test(text)) throw new FlagError(`--${flag} is of the form NAME:PASSWORD`);
  return text || undefined;
}

/** Generates a login. With a certificate folder it is the same at every start, until the folder's key changes. */
export function makeLogin(folder: string | undefined): string {
  const secret = folder === undefined ? randomBytes(16) : folderSecret(folder, "login");
  return `azimuth:${secret.toString("hex", 0, 16)}`;
}

/** Generates the guest login of a shared cluster in the same way. It is shorter, because a class types it. */
export function makeGuestLogin(folder: string): string {
  return `guest:${folderSecret(folder, "guest login").toString("hex", 0, 8)}`;
}

/** Checks an Authorization header. It compares hashes, so that timing reveals neither the password nor its length. */
export function hasValidLogin(authorization: string | undefined, { text }: Pick<Login, "text">): boolean {
  const given = Buffer.from(/^Basic +(\S+)$/i.exec(authorization ?? "")?.[1] ?? "", "base64");
  return timingSafeEqual(createHash("sha256").update(given).digest(), createHash("sha256").update(text).digest());
}
