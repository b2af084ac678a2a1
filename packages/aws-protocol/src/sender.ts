// The sender of a request, and the condition keys for its origin and time. As on AWS, a request through a VPC endpoint
// has aws:SourceVpce and aws:VpcSourceIp, and no aws:SourceIp. Proxy headers are not trusted.
import type { Identity } from "@azimuth/iam/account/identity.ts";
import type { KeyValue } from "@azimuth/iam/policy/access-request.ts";
import type { RouterRequest } from "./router-request.ts";

export interface Caller {
  readonly accessKeyId: string;
  /** Absent if the request is signed with the root user's access key. */
  readonly identity?: Identity;
}

export interface Sender {
  readonly request: Pick<RouterRequest, "id" | "headers" | "remote" | "isEncrypted" | "vpcEndpoint">;
  readonly accessKeyId: string;
  readonly identity: Identity;
  /** The time of the request, in milliseconds since 1970. */
  readonly now: number;
}

/** Returns the value of a condition key about the request's origin or time. `name` is in lower case. */
export function originKey(name: string, { request, now }: Sender, region: string): KeyValue {
  switch (name) {
    case "aws:sourceip":
      return request.vpcEndpoint === undefined ? addressOf(request) : undefined;
    case "aws:vpcsourceip":
      return request.vpcEndpoint === undefined ? undefined : addressOf(request);
    case "aws:sourcevpce":
      return request.vpcEndpoint;
    case "aws:securetransport":
      return String(request.isEncrypted === true);
    case "aws:currenttime":
      return new Date(now).toISOString();
    case "aws:epochtime":
      return String(Math.floor(now / 1000));
    case "aws:requestedregion":
      return region;
    case "aws:useragent":
      return request.headers["user-agent"];
    case "aws:referer":
      return request.headers["referer"];
    default:
      return undefined;
  }
}

/** Returns the client's address. A dual-stack listener reports an IPv4 client as ::ffff:192.0.2.1. */
export function addressOf({ remote }: Sender["request"]): string | undefined {
  return remote?.replace(/^::ffff:(?=\d+\.)/, "");
}
