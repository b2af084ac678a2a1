// The console's command line. An omitted flag is read from the AZIMUTH_* variable of the same name.
//   --listen 127.0.0.1:8080 --cluster local --members node-1=az-1=127.0.0.1:7201,… --routers router-1=az-1=…
//   --agents 127.0.0.1:7300,…        members and routers are given by their --http addresses
//   --plan data/cluster.json         a local cluster's plan: its nodes, which can change, replace the members
//   --endpoint-port 8000             where the routers listen for clients, if they advertise another port
//   --balancer http://balancer:8000  the endpoint of all routers, which the console uses and checks
//   --history /data/history          a folder in which the timeline and the reports outlive the process
//   --key-file, --key-reference      the cluster key, which then encrypts that folder
//   --http-names db-console.default.svc,…   the host names with dots that it serves, and that its certificate has
//   --guest-login guest:PASSWORD     a second login, which can only watch and answer an incident
//   --region-endpoints us-east-1=http://127.0.0.1:8001,…   with several regions: each one's own endpoint
//   --further-members us-west-2/node-1=us-west-2/az-1=…    and the nodes of those after the first
// Nothing is opened here, so code that writes such a command line can check it with this parser.
import { dirname, join } from "node:path";
import { declaredTablesFile } from "@azimuth/harness/tables/create-tables.ts";
import { FlagError, maybeNumber, parseFlags, parseListen } from "@azimuth/foundation/flags.ts";
import type { LogLevel } from "@azimuth/foundation/logging/winston-logger.ts";
import { guestLoginIn, loginFlags, loginIn, type LoginOptions } from "@azimuth/foundation/tls/real-login.ts";
import {
  type CertificateFiles,
  certificateFlags,
  certificateIn,
  type PortTls,
  portTlsFlags,
  portTlsIn,
} from "@azimuth/foundation/tls/tls-flags.ts";
import type { Sources } from "@azimuth/operator/collect-status.ts";
import { logLevelIn } from "@azimuth/operator/line-logger.ts";
import { parseMembers } from "@azimuth/operator/members.ts";
import { parseRegionEndpoints } from "@azimuth/operator/regions/region-sources.ts";
import { namesIn } from "@azimuth/rpc/network-route.ts";
import { keyFlags, keySettingsIn, type KeySettings } from "@azimuth/storage/encryption/key-flags.ts";

export interface ConsoleArguments {
  /** host:port. */
  readonly listen: string;
  readonly logLevel: LogLevel;
  readonly sources: Omit<Sources, "timeoutMs">;
  readonly plan: string | undefined;
  /** The file with the tables that a reset brings back. By default it is beside the plan. */
  readonly declaredTables: string | undefined;
  readonly endpointPort: number | undefined;
  readonly balancer: string | undefined;
  readonly history: string | undefined;
  readonly key: KeySettings;
  readonly httpNames: readonly string[];
  readonly login: LoginOptions;
  readonly guestLogin: string | undefined;
  readonly tls: PortTls;
  readonly certificate: CertificateFiles | undefined;
}

export const consoleFlags = {
  listen: { kind: "text", default: "127.0.0.1:8080" },
  cluster: { kind: "text", default: "azimuth" },
  members: { kind: "text" },
  routers: { kind: "text" },
  agents: { kind: "text" },
  "endpoint-port": { kind: "text" },
  balancer: { kind: "text" },
  history: { kind: "text" },
  "declared-tables": { kind: "text" },
  "http-names": { kind: "text" },
  "region-endpoints": { kind: "text" },
  "further-members": { kind: "text" },
  "log-level": { kind: "text" },
  "guest-login": { kind: "text" },
  ...keyFlags,
  ...loginFlags,
  ...portTlsFlags,
  ...certificateFlags,
  plan: { kind: "text", default: "" },
} as const;

/** Parses the flags. Throws an Error of one sentence if they are invalid. */
export function parseConsoleArguments(
  words: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): ConsoleArguments {
  const flags = parseFlags(consoleFlags, words, environment);
  const { listen, cluster, members, routers, agents: addresses, plan } = flags;
  const agents = addresses
    .split(",")
    .map((agent) => agent.trim())
    .filter((agent) => agent !== "");
  parseListen("listen", listen);
  for (const agent of agents) parseListen("agents", agent);
  const regions = parseRegionEndpoints(flags["region-endpoints"]);
  const sources = {
    cluster,
    nodes: parseMembers(members),
    routers: parseMembers(routers),
    agents,
    ...(regions.length > 0 && { regions, furtherNodes: parseMembers(flags["further-members"]) }),
  };
  const login = loginIn(flags);
  return {
    listen,
    sources,
    plan: plan === "" ? undefined : plan,
    declaredTables: flags["declared-tables"] || (plan === "" ? undefined : join(dirname(plan), declaredTablesFile)),
    endpointPort: maybeNumber("endpoint-port", flags["endpoint-port"], 1, 65_535),
    balancer: originIn(flags.balancer),
    history: flags.history === "" ? undefined : flags.history,
    key: keySettingsIn(flags),
    httpNames: namesIn(flags["http-names"]),
    logLevel: logLevelIn(flags["log-level"]),
    login,
    guestLogin: guestLoginIn(flags["guest-login"], login),
    tls: portTlsIn(flags),
    certificate: certificateIn(flags),
  };
}

function originIn(text: string): string | undefined {
  if (text === "") return undefined;
  if (/^https?:\/\//.test(text) && URL.canParse(text)) return new URL(text).origin;
  throw new FlagError(`--balancer: "${text}" is not a URL such as http://balancer:8000`);
}
