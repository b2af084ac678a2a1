// The sender of a request, and the context keys that say from where and when it came. As on AWS, a request through a
// private endpoint has aws:SourceVpce and aws:VpcSourceIp, and no aws:SourceIp. Headers of proxies are not believed.
import type { Identity } from "@azimuth/iam/account/identity.ts";
import type { KeyValue } from "@azimuth/iam/policy/question.ts";
import type { RouterRequest } from "./router-request.ts";

export interface Caller {
  readonly accessKeyId: string;
  /** Absent: the root, by its own key. */
  readonly identity?: Identity;
}

export interface Sender {
  readonly request: Pick<RouterRequest, "id" | "headers" | "remote" | "isEncrypted" | "vpcEndpoint">;
  readonly accessKeyId: string;
  readonly identity: Identity;
  /** Milliseconds since 1970. */
  readonly now: number;
}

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

/** A listener on all IPv6 addresses sees a client of IPv4 as ::ffff:192.0.2.1. */
export function addressOf({ remote }: Sender["request"]): string | undefined {
  return remote?.replace(/^::ffff:(?=\d+\.)/, "");
}
