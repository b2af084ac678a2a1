// Temporary credentials. Nothing is stored for a session: its token describes it and is signed (HMAC) with the
// account's key, the `Seal`, and its secret is derived from the token with the same key. So every router recognises a
// session immediately, and sessions take no storage.
import { createHmac, timingSafeEqual } from "node:crypto";
import type { Seal, Tags } from "./records.ts";

export interface Session {
  readonly accessKeyId: string;
  /** The session's user or role; absent for the root user. */
  readonly of?: { readonly kind: "user" | "role"; readonly name: string; readonly id: string } | undefined;
  /** Milliseconds since 1970. */
  readonly issuedAt: number;
  readonly expiresAt: number;
  /** The session name. This and the following members apply only to role sessions. */
  readonly name?: string;
  readonly policy?: string | undefined;
  readonly policyArns?: readonly string[];
  readonly tags?: Tags;
  /** The session tags that pass to a role that this session assumes. */
  readonly transitiveTags?: Tags;
  readonly sourceIdentity?: string | undefined;
}

export interface SealedSession {
  readonly session: Session;
  readonly token: string;
  readonly secretAccessKey: string;
}

const macBytes = 32;

export function sealSession(seal: Seal, session: Session): SealedSession {
  const claims = Buffer.from(JSON.stringify(session));
  const token = Buffer.concat([mac(seal, "token", claims), claims]).toString("base64");
  return { session, token, secretAccessKey: secretOf(seal, claims) };
}

/** Returns undefined for a token that this account did not issue. The returned session may have expired. */
export function openSession(seal: Seal, token: string): SealedSession | undefined {
  const bytes = Buffer.from(token, "base64");
  const claims = bytes.subarray(macBytes);
  if (claims.length === 0 || bytes.toString("base64") !== token) return undefined;
  if (!timingSafeEqual(bytes.subarray(0, macBytes), mac(seal, "token", claims))) return undefined;
  return { session: JSON.parse(claims.toString()) as Session, token, secretAccessKey: secretOf(seal, claims) };
}

function secretOf(seal: Seal, claims: Buffer): string {
  return mac(seal, "secret", claims).toString("base64").slice(0, 40);
}

function mac({ secret }: Seal, purpose: "token" | "secret", claims: Buffer): Buffer {
  return createHmac("sha256", secret).update(`${purpose}\n`).update(claims).digest();
}
