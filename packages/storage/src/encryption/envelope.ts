// Encrypts and authenticates content that is written whole: data keys, small files, objects of the archive (the backup
// store).
//
//   magic "AZE1":4 · salt:32 · AES-256-GCM of the content · tag:16
//
// Each envelope has a key of its own, derived from the salt, so the nonce can be constant. Its label is authenticated
// but not stored: an envelope does not open under another name.
import { createCipheriv, createDecipheriv, hkdfSync } from "node:crypto";
import type { Random } from "@azimuth/foundation/random.ts";

export const keyBytes = 32;

const magic = Buffer.from("AZE1");
const saltBytes = 32;
const headBytes = magic.length + saltBytes;
const tagBytes = 16;
const nonce = Buffer.alloc(12);

export interface Sealing {
  readonly key: Uint8Array;
  readonly label: string;
}

export function seal(content: Uint8Array, { key, label }: Sealing, random: Random): Uint8Array {
  const salt = random.forSecrets().bytes(saltBytes);
  const cipher = createCipheriv("aes-256-gcm", subkey(key, "envelope", salt), nonce).setAAD(Buffer.from(label));
  return Buffer.concat([magic, salt, cipher.update(content), cipher.final(), cipher.getAuthTag()]);
}

/** Returns undefined if the key or label is wrong, or the envelope was modified. */
export function unseal(envelope: Uint8Array, { key, label }: Sealing): Uint8Array | undefined {
  if (!isSealed(envelope) || envelope.length < headBytes + tagBytes) return undefined;
  const salt = envelope.subarray(magic.length, headBytes);
  const decipher = createDecipheriv("aes-256-gcm", subkey(key, "envelope", salt), nonce);
  decipher.setAAD(Buffer.from(label)).setAuthTag(envelope.subarray(-tagBytes));
  const content = decipher.update(envelope.subarray(headBytes, -tagBytes));
  try {
    decipher.final();
    return content;
  } catch {
    return undefined;
  }
}

export function isSealed(bytes: Uint8Array): boolean {
  return magic.equals(bytes.subarray(0, magic.length));
}

/** Derives a key by HKDF with SHA-256, so that no key serves two purposes. */
export function subkey(
  key: Uint8Array,
  purpose: "envelope" | "log" | "outcomes" | "keys" | "request tokens" | "values",
  salt: Uint8Array = new Uint8Array(0),
): Uint8Array {
  return new Uint8Array(hkdfSync("sha256", key, salt, purpose, keyBytes));
}
