// The login of a console or an agent: NAME:PASSWORD, by HTTP's Basic scheme. A port that leaves loopback is never
// without one by oversight: if none is given, one is made.
import { createHash, randomBytes, timingSafeEqual } from "node:crypto";
import { FlagError, type FlagValues } from "../flags.ts";
import { authoritySecret } from "./real-certificates.ts";

export const loginFlags = { login: { kind: "text" }, "no-login": { kind: "boolean" } } as const;

export interface LoginOptions {
  readonly given: string | undefined;
  /** True: something else protects the port, so none is made. One that is given holds all the same. */
  readonly isWaived: boolean;
}

export interface Login {
  /** NAME:PASSWORD. */
  readonly text: string;
  /** False: only callers from other machines are asked. */
  readonly isAskedOnLoopback: boolean;
}

export function loginIn({ login, "no-login": isWaived }: FlagValues<typeof loginFlags>): LoginOptions {
  if (login !== "" && !/^[^:]+:./.test(login)) throw new FlagError("--login is of the form NAME:PASSWORD");
  return { given: login || undefined, isWaived };
}

/** With an authority's folder it is the same at every start. */
export function makeLogin(folder: string | undefined): string {
  const secret = folder === undefined ? randomBytes(16) : authoritySecret(folder, "login");
  return `azimuth:${secret.toString("hex", 0, 16)}`;
}

/** Compares hashes, so that the time tells nothing of the password or its length. */
export function bringsLogin(authorization: string | undefined, { text }: Login): boolean {
  const given = Buffer.from(/^Basic +(\S+)$/i.exec(authorization ?? "")?.[1] ?? "", "base64");
  return timingSafeEqual(createHash("sha256").update(given).digest(), createHash("sha256").update(text).digest());
}
