// Plans the guard of the instances, which the agent provides (deploy/compose/agent-guard.ts). Only HTTPS passes its
// proxy, because the project's own traffic must keep its route and its sender's address.
import { isJson } from "@azimuth/harness/data/item.ts";
import { noProxyEntries, noProxyVariables } from "@azimuth/harness/environment/application-environment.ts";
import { mayCoverAws } from "@azimuth/harness/guard/proxy-settings.ts";
import { awsFileVariables } from "@azimuth/harness/guard/real-aws-files.ts";
import { agentAwsFolders, agentProxyPort } from "@azimuth/zonal-service/containers/protocol.ts";
import type { UserService } from "../project/read-project.ts";
import { hostNamesOf, listOf, splitAtColons, type ServiceDefinition } from "../project/service-fields.ts";
import { asLiteral } from "../project/variables.ts";
import { rootKeyOf } from "./plan-cluster.ts";
import { agentName, endpointOf, type OverrideRequest } from "./planned-service.ts";

const volume = `azimuth-aws:${agentAwsFolders.generated}`;
const localHosts = ["localhost", "127.0.0.1", "0.0.0.0", "host.docker.internal", agentName];
const privateNetworks = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"];

/** Returns the variables of an instance that may call DynamoDB, and its further fields. */
export function instanceGuardOf(request: OverrideRequest, service: UserService) {
  const hasProfiles = awsMountsOf(service).length > 0;
  return {
    environment: {
      ...proxyOf(request, service),
      ...(hasProfiles && awsFileVariables((name) => `${agentAwsFolders.generated}/${name}`)),
    },
    ...(hasProfiles && { volumes: [`${volume}:ro`] }),
  };
}

/** Returns the agent's further fields. */
export function agentGuardOf(request: OverrideRequest): ServiceDefinition {
  const environment = { AZIMUTH_ALLOW_HOSTS: "${AZIMUTH_ALLOW_HOSTS:-}" };
  const mounts = request.programs.flatMap(({ service }) => awsMountsOf(service));
  if (mounts.length === 0) return { environment };
  const folder = mounts.find(({ file }) => file === "");
  const sourceByFile = new Map((folder ? [folder] : mounts).map(({ file, source }) => [file, source]));
  const own = [...sourceByFile].map(([file, source]) => `${source}:${agentAwsFolders.home}/.aws${file}:ro`);
  return {
    environment: { ...environment, ...rootKeyOf(request) },
    volumes: [volume, ...own],
    // Only their owner can read the user's files.
    cap_add: [...listOf(request.own(agentName)["cap_add"]), "DAC_OVERRIDE"],
  };
}

/** A service that names a proxy of its own keeps it. */
function proxyOf(request: OverrideRequest, { environment, fields }: UserService): ServiceDefinition {
  if (Object.entries(environment).some(([name, value]) => /^(https|all)_proxy$/i.test(name) && value)) return {};
  const { extra_hosts: extraHosts, links } = fields;
  const direct = [
    ...localHosts,
    ...privateNetworks,
    endpointOf(request).name,
    ...request.active.flatMap((each) => hostNamesOf(each.name, each.fields)),
    ...listOf(links).map((link) => String(link).split(":").at(-1) ?? ""),
    ...(isJson(extraHosts)
      ? Object.keys(extraHosts)
      : listOf(extraHosts).map((each) => String(each).split(/[:=]/)[0] ?? "")),
    ...noProxyEntries(environment).filter((entry) => !mayCoverAws(entry)),
  ];
  const proxy = `http://${agentName}:${agentProxyPort}`;
  return {
    HTTPS_PROXY: proxy,
    https_proxy: proxy,
    NODE_USE_ENV_PROXY: "1",
    ...noProxyVariables(direct.map(asLiteral)),
  };
}

/** Returns the mounts of ~/.aws and of its files. A folder of the project has made-up keys, as for MinIO. */
function awsMountsOf({ written }: UserService): readonly { source: string; file: string }[] {
  return listOf(written["volumes"]).flatMap((entry) => {
    const source = String(isJson(entry) ? entry["source"] : splitAtColons(String(entry))[0]);
    const [found, name] = /^[~$/].*\/\.aws(?:\/(config|credentials))?\/?\}?$/.exec(source) ?? [];
    return found === undefined ? [] : [{ source, file: name === undefined ? "" : `/${name}` }];
  });
}
