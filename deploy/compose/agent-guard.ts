// The parts of the guard (docs/reference/aws-guard.md) that the agent can give to containers: AWS files in which each
// of the user's profiles has the cluster's key, and the proxy. The override file of `azimuth compose` points to both.
import { chmodSync, existsSync, readdirSync } from "node:fs";
import type { Server } from "node:net";
import { join } from "node:path";
import { outsideText } from "@azimuth/harness/guard/outside-hosts.ts";
import { listedHosts, userProxies } from "@azimuth/harness/guard/proxy-settings.ts";
import { writeAwsFiles } from "@azimuth/harness/guard/real-aws-files.ts";
import { createGuardProxy } from "@azimuth/harness/guard/real-proxy.ts";
import { refusalMessage } from "@azimuth/harness/hooks/node/aws-hosts.cjs";
import type { Environment } from "@azimuth/harness/programs/program.ts";
import type { AgentApi } from "./agent-api.ts";

export interface AgentProxyDeps {
  readonly api: Pick<AgentApi, "confined" | "refusedHosts">;
  /** Returns the container that has this IP address. */
  nameAt(address: string): string | undefined;
  /** Returns whether a container in the agent's PID namespace has this address, as one of `compose run` may. */
  hasJoined(address: string): boolean;
  say(message: string): void;
}

/** It names each refused host once in the agent's log, and a drill gets the outside hosts from `api`. */
export function createAgentProxy({ api, nameAt, hasJoined, say }: AgentProxyDeps, environment: Environment): Server {
  const named = new Set<string>();
  const own = userProxies(environment) ?? { http: undefined, https: undefined, exclusions: [] };
  const server = createGuardProxy({
    own,
    allowedHosts: listedHosts(environment),
    refusesOutside: (client) => api.confined.length > 0 && api.confined.includes(nameAt(client)),
    onRefusal(kind, host) {
      if (kind === "outside") api.refusedHosts.add(host);
      if (!named.has(host)) say(kind === "outside" ? outsideText([host]) : `${refusalMessage(host)}.`);
      named.add(host);
    },
  });
  // Docker gives every container the proxy of the user's settings. Other users of the host must not get its login.
  if (!own.http?.username && !own.https?.username) return server;
  return server.on("connection", (client) => hasJoined(client.remoteAddress ?? "") || client.destroy());
}

/** Does nothing unless the folder for the generated files is mounted. The key comes from the environment. */
export function shareAwsFiles({ home, generated }: Record<"home" | "generated", string>, environment: Environment) {
  if (!existsSync(generated)) return;
  const { AWS_ACCESS_KEY_ID: accessKeyId = "any", AWS_SECRET_ACCESS_KEY: secretAccessKey = "any" } = environment;
  const target = { endpoint: "", region: "us-east-1", credentials: { accessKeyId, secretAccessKey } };
  writeAwsFiles(generated, { HOME: home }, target);
  // The instances may run as any user.
  for (const name of readdirSync(generated)) chmodSync(join(generated, name), 0o644);
}
