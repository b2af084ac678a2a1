// Writes X.509 certificates (RFC 5280) for P-256 keys, which Node can read and verify but not create. Only the encoding
// is here: signing, parsing and all checks are OpenSSL's. docs/internals/decisions/0019-tls.md explains why no library
// is used.
import { createHash, createPublicKey, type KeyObject, sign, X509Certificate } from "node:crypto";

export interface CertificateOrder {
  /** The private keys of the subject and the authority. If they are the same, the certificate is self-signed. */
  readonly key: KeyObject;
  readonly authorityKey: KeyObject;
  /** The host names and IP addresses to certify. */
  readonly hosts: readonly string[];
  readonly fromMs: number;
  readonly untilMs: number;
}

const tag = {
  boolean: 1, integer: 2, bits: 3, octets: 4, identifier: 6, text: 12, shortTime: 23, longTime: 24, sequence: 0x30,
  set: 0x31, keyId: 0x80, hostName: 0x82, address: 0x87, version: 0xa0, extensions: 0xa3,
} as const;

const identifiers = {
  ecdsaWithSha256: "2a8648ce3d040302", commonName: "550403", subjectKey: "551d0e", keyUsage: "551d0f",
  alternativeNames: "551d11", constraints: "551d13", authorityKey: "551d23", purposes: "551d25",
  server: "2b06010505070301", client: "2b06010505070302",
} as const;

/** Returns the certificate as PEM. */
export function writeCertificate({ key, authorityKey, hosts, fromMs, untilMs }: CertificateOrder): string {
  const algorithm = sequence(identifier("ecdsaWithSha256"));
  const critical = encodeDer(tag.boolean, Buffer.of(0xff));
  const signsCertificates = encodeDer(tag.bits, Buffer.of(2, 4));
  const uses = key === authorityKey
    ? [extension("constraints", sequence(critical), critical), extension("keyUsage", signsCertificates, critical)]
    : [
      extension("purposes", sequence(identifier("server"), identifier("client"))),
      extension("alternativeNames", sequence(...hosts.map(alternativeName))),
    ];
  const [id, authorityId] = [idOf(key), idOf(authorityKey)];
  const signed = sequence(
    encodeDer(tag.version, encodeDer(tag.integer, Buffer.of(2))), encodeDer(tag.integer, Buffer.of(1), id), algorithm,
    nameOf(authorityId), sequence(time(fromMs), time(untilMs)), nameOf(id), publicPart(key),
    encodeDer(tag.extensions, sequence(
      extension("subjectKey", encodeDer(tag.octets, id)),
      extension("authorityKey", sequence(encodeDer(tag.keyId, authorityId))), ...uses,
    )),
  );
  const signature = encodeDer(tag.bits, Buffer.of(0), sign("sha256", signed, authorityKey));
  return new X509Certificate(sequence(signed, algorithm, signature)).toString();
}

function publicPart(key: KeyObject): Buffer {
  return createPublicKey(key).export({ type: "spki", format: "der" });
}

/** A key is certified once, so its id serves as the serial number too. */
function idOf(key: KeyObject): Buffer {
  return createHash("sha256").update(publicPart(key)).digest().subarray(0, 16);
}

function nameOf(id: Buffer): Buffer {
  const name = encodeDer(tag.text, Buffer.from(`Azimuth ${id.toString("hex")}`));
  return sequence(encodeDer(tag.set, sequence(identifier("commonName"), name)));
}

function alternativeName(host: string): Buffer {
  if (/^\d+(\.\d+){3}$/.test(host)) return encodeDer(tag.address, Buffer.from(host.split(".").map(Number)));
  if (!host.includes(":")) return encodeDer(tag.hostName, Buffer.from(host));
  const [left = "", right = ""] = host.split("::")
    .map((half) => half.split(":").map((group) => group.padStart(4, "0")).join(""));
  return encodeDer(tag.address, Buffer.from(left.padEnd(32 - right.length, "0") + right, "hex"));
}

function time(ms: number): Buffer {
  const digits = Buffer.from(new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, ""));
  return ms < Date.UTC(2050, 0) ? encodeDer(tag.shortTime, digits.subarray(2)) : encodeDer(tag.longTime, digits);
}

function extension(name: keyof typeof identifiers, content: Buffer, ...marks: Buffer[]): Buffer {
  return sequence(identifier(name), ...marks, encodeDer(tag.octets, content));
}

function identifier(name: keyof typeof identifiers): Buffer {
  return encodeDer(tag.identifier, Buffer.from(identifiers[name], "hex"));
}

function sequence(...parts: Buffer[]): Buffer {
  return encodeDer(tag.sequence, ...parts);
}

function encodeDer(kind: number, ...parts: Buffer[]): Buffer {
  const bytes = parts.reduce((sum, part) => sum + part.length, 0);
  const length = bytes < 0x80 ? [bytes] : bytes < 0x100 ? [0x81, bytes] : [0x82, bytes >> 8, bytes & 0xff];
  return Buffer.concat([Buffer.of(kind, ...length), ...parts]);
}
