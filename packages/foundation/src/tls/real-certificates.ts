// Supplies a process's certificates: from the cluster's certificate authority, a folder that only its owner can read,
// or from the user's own files. The source is checked at every new connection, so renewal needs neither a timer nor a
// restart.
import { createHmac, createPrivateKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { hostname, networkInterfaces } from "node:os";
import { dirname, join, resolve } from "node:path";
import { createSecureContext } from "node:tls";
import type { Logger } from "../logger.ts";
import { makeFolders } from "../real-folders.ts";
import type { CertificateFiles } from "./tls-flags.ts";
import { writeCertificate } from "./x509.ts";

/** Returns PEM texts under node:tls's option names. It returns the same object until they are renewed. */
export type Certificates = () => { readonly cert: string; readonly key: string; readonly ca?: string };

export const loopbackNames: readonly string[] = ["localhost", "127.0.0.1", "::1"];

const dayMs = 86_400_000;
const authorityLifeMs = 7300 * dayMs;
const lifeMs = 30 * dayMs;
const synced = { encoding: "utf8", flush: true } as const;
const keyFile = "authority-key.pem";

export function authorityFile(folder: string): string {
  return join(folder, "authority.pem");
}

/**
 * Creates the certificate authority if there is none. If several processes do so concurrently, the first to rename
 * wins.
 */
export function ensureAuthority(folder: string): void {
  if (existsSync(authorityFile(folder))) return;
  makeFolders(dirname(resolve(folder)));
  const draft = mkdtempSync(`${resolve(folder)}.new-`);
  try {
    const key = newKey();
    const life = { fromMs: Date.now() - dayMs, untilMs: Date.now() + authorityLifeMs };
    writeFileSync(join(draft, keyFile), pemOf(key), { ...synced, mode: 0o600 });
    const certificate = writeCertificate({ key, authorityKey: key, hosts: [], ...life });
    writeFileSync(authorityFile(draft), certificate, synced);
    renameSync(draft, folder);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    if (!existsSync(authorityFile(folder))) throw error;
  }
}

/** Derives a secret of 32 bytes from the authority's private key. */
export function authoritySecret(folder: string, purpose: string): Buffer {
  ensureAuthority(folder);
  return createHmac("sha256", readFileSync(join(folder, keyFile))).update(purpose).digest();
}

/**
 * Issues certificates for these hosts. Their keys exist only in this process's memory, and are replaced after a day.
 */
export function issuedCertificates(folder: string, hosts: readonly string[], now = Date.now): Certificates {
  ensureAuthority(folder);
  const ca = readFileSync(authorityFile(folder), "utf8");
  const authorityKey = createPrivateKey(readFileSync(join(folder, keyFile)));
  let current: ReturnType<Certificates> | undefined;
  let issuedAt = 0;
  return () => {
    if (current !== undefined && Math.abs(now() - issuedAt) < dayMs) return current;
    issuedAt = now();
    const key = newKey();
    const cert = writeCertificate({ key, authorityKey, hosts, fromMs: issuedAt - dayMs, untilMs: issuedAt + lifeMs });
    current = { cert, key: pemOf(key), ca };
    return current;
  };
}

interface PublicPort {
  readonly certificate: CertificateFiles | undefined;
  readonly folder: string | undefined;
  /** The host on which the port listens, and other names that clients use for it. */
  readonly hosts: readonly string[];
}

/** Returns the certificates of the endpoint or the console: the user's own, else the authority's, else undefined. */
export function publicCertificates({ certificate, folder, hosts }: PublicPort, log: Logger): Certificates | undefined {
  if (certificate !== undefined) return ownCertificates(certificate, log);
  return folder === undefined ? undefined : issuedCertificates(folder, publicNames(hosts));
}

/** Returns all names by which clients may address a port with these hosts. */
export function publicNames(hosts: PublicPort["hosts"]): readonly string[] {
  const names = hosts.flatMap((host) => (host === "0.0.0.0" || host === "::" ? namesOfMachine() : host));
  return [...new Set([...names, ...loopbackNames])];
}

function namesOfMachine(): readonly string[] {
  return [hostname(), ...Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address))];
}

/**
 * Loads the user's certificate and key, and throws if they do not match. If they stop matching later, as when one is
 * replaced before the other, the last valid pair stays in use.
 */
function ownCertificates(files: CertificateFiles, log: Logger): Certificates {
  let current: ReturnType<Certificates> | undefined;
  let lastProblem = "";
  const read: Certificates = () => {
    try {
      const found = { cert: readFileSync(files.cert, "utf8"), key: readFileSync(files.key, "utf8") };
      if (found.cert === current?.cert && found.key === current.key) return current;
      if (found.cert === "" || found.key === "") throw new Error("a file is empty");
      createSecureContext(found);
      current = found;
      lastProblem = "";
    } catch (error) {
      const problem = `${files.cert} and ${files.key} are not a certificate and its key: ${(error as Error).message}`;
      if (current === undefined) throw new Error(problem, { cause: error });
      if (problem !== lastProblem) log.warn("the last good certificate is kept", { problem });
      lastProblem = problem;
    }
    return current;
  };
  read();
  return read;
}

function newKey(): KeyObject {
  return generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
}

function pemOf(key: KeyObject): string {
  return key.export({ type: "pkcs8", format: "pem" }) as string;
}
