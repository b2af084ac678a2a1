// The header by which the gateway tells a router where a request came from, so that policies on aws:SourceIp and
// aws:SecureTransport, and faults on new connections, see the client and not the gateway. It is signed with a secret of
// the cluster, together with the request's own signature, so a client can neither forge it nor reuse it.
import { createHmac, timingSafeEqual } from "node:crypto";
import { forwardedHeader } from "@azimuth/access/authentication/strict-signatures.ts";
import type { HttpRequest } from "@azimuth/aws-protocol/router-request.ts";

/** The purpose for which the secret is derived from the certificate authority. */
export const forwardingPurpose = "gateway";

export type Origin = Pick<HttpRequest, "remote" | "isEncrypted" | "url" | "headers" | "connection">;

export function forwardingOf(secret: Uint8Array, request: Origin): string {
  const { remote, isEncrypted, headers, connection } = request;
  const flags = [isEncrypted, headers[":authority"] !== undefined, connection?.isFirstRequest === true];
  const claims = `${remote} ${flags.map(Number).join("")}`;
  return `${claims} ${macOf(secret, claims, request)}`;
}

/** Returns the request as it reached the gateway. A header that is not the gateway's is removed. */
export function asForwarded<Request extends Origin>(secret: Uint8Array, request: Request): Request {
  const value = request.headers[forwardedHeader];
  if (value === undefined) return request;
  const [remote = "", flags = "", mac = ""] = value.split(" ");
  const given = Buffer.from(mac);
  const expected = Buffer.from(macOf(secret, `${remote} ${flags}`, request));
  const withHeader = (name: string, text: string | undefined) =>
    Object.assign(Object.create(null) as Origin["headers"], request.headers, { [name]: text });
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) {
    return { ...request, headers: withHeader(forwardedHeader, undefined) };
  }
  const [isEncrypted = false, isHttp2, isFirstRequest = false] = [...flags].map((flag) => flag === "1");
  const { connection: own } = request;
  const connection = own && { isFirstRequest, hold: own.hold.bind(own) };
  // A client of HTTP/2 may have signed the host under this name.
  const headers = isHttp2 ? withHeader(":authority", request.headers["host"]) : request.headers;
  return { ...request, remote, isEncrypted, headers, connection };
}

function macOf(secret: Uint8Array, claims: string, { url, headers }: Origin): string {
  // The signature of a presigned request is in its query.
  const signature = headers["authorization"] ?? url.split("?")[1] ?? "";
  return createHmac("sha256", secret).update(`${claims}\n${signature}`).digest("base64url");
}
