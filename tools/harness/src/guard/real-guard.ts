// Opens a guard (guard.ts): a temporary folder with the generated AWS files and the hooks' settings, a proxy that
// refuses AWS hosts, and the environment that makes a program use them. The layers do not depend on each other.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeTemporaryFolder } from "@azimuth/foundation/disk/real-temporary-folder.ts";
import { plainHost } from "../../hooks/node/aws-hosts.cjs";
import { readSettings, recordEvent, refusesOutside } from "../../hooks/node/settings.cjs";
import { applicationVariables, withVariables } from "../environment/application-environment.ts";
import { expandVariables } from "../environment/variable-templates.ts";
import type { Environment } from "../programs/program.ts";
import { withUniformNames } from "../programs/real-executables.ts";
import { storedGoFlags } from "../programs/real-go-flags.ts";
import { runnerVariables } from "../programs/runner-settings.ts";
import { noRedirectVariables } from "../redirect/local-endpoints.ts";
import { openRedirect } from "../redirect/real-redirect.ts";
import { allowsAws, type Guard, type GuardSpec, type HookSettings } from "./guard.ts";
import { listedHosts, proxyNames, proxyVariables, userProxies } from "./proxy-settings.ts";
import { generatedFiles, otherProviderVariables, writeAwsFiles } from "./real-aws-files.ts";
import { eventReader, outsideGuard } from "./real-events.ts";
import { hookPrefixes, prefixVariables } from "./real-hooks.ts";
import { forwardPort, type Listener } from "./real-listeners.ts";
import { startGuardProxy } from "./real-proxy.ts";

/** Throws a GuardError if the port is taken or a variable is invalid. */
export async function openGuard(given: GuardSpec): Promise<Guard> {
  const inherited = withUniformNames(given.environment);
  const restored = beforeOuterGuard(inherited);
  let spec = { ...given, environment: withVariables(inherited, restored) };
  const folder = makeTemporaryFolder("azimuth-guard-", spec.parentFolder);
  const listeners: Listener[] = [];
  const outside = allowsAws(spec) ? undefined : outsideGuard(folder, allowedHostsOf(spec));
  const close = async (): Promise<void> => {
    await Promise.all(listeners.map((listener) => listener.close()));
    outside?.refuse(false);
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    if (spec.port !== undefined) listeners.push(...(await forwardPort(spec.port, spec.target.endpoint)));
    const redirect = spec.redirect === true ? await openRedirect(spec, folder) : undefined;
    if (redirect !== undefined) listeners.push(redirect.listener);
    const { toolVariables = {}, variables: hookVariables = noRedirectVariables } = redirect ?? {};
    const variables = { ...hookVariables, ...spec.variables };
    const before = spec.environment;
    spec = { ...spec, variables, environment: withVariables(before, toolVariables) };
    const isolation = allowsAws(spec) ? noIsolation : await isolate(spec, folder);
    if (isolation.proxy !== undefined) listeners.push(isolation.proxy);
    const settings = withTools(hookSettings(spec, folder, isolation), toolVariables, before);
    writeFileSync(join(folder, "settings.json"), JSON.stringify(settings));
    const changes = { ...restored, ...settings.variables };
    const environment = withVariables(inherited, changes);
    const warnings = [...isolation.warnings, ...(redirect?.warnings ?? [])];
    return { environment, changes, warnings, takeEvents: eventReader(folder), outside, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Returns the changes that restore the user's files and proxies, as for a search that a guarded test starts. */
function beforeOuterGuard(environment: Environment): Environment {
  const folder = environment["AZIMUTH_GUARD"];
  if (!folder) return {};
  const { variables, replaced } = readSettings(folder);
  const unchanged = Object.entries(replaced).filter(([name]) => environment[name] === variables[name]);
  return Object.fromEntries(unchanged.map(([name, value]) => [name, value ?? undefined]));
}

/** Adds the variables that load the hooks for Go and the JVM. A nested guard starts from their values `before`. */
function withTools(settings: HookSettings, tools: Environment, before: Environment): HookSettings {
  const replaced = Object.fromEntries(Object.keys(tools).map((name) => [name, before[name] ?? null]));
  const variables = { ...tools, ...settings.variables };
  return { ...settings, variables, replaced: { ...settings.replaced, ...replaced } };
}

interface Isolation extends Pick<HookSettings, "variables" | "addedProxies">, Pick<Guard, "warnings"> {
  readonly proxy?: Listener;
}

const noIsolation: Isolation = { variables: {}, addedProxies: [], warnings: [] };

async function isolate(spec: GuardSpec, folder: string): Promise<Isolation> {
  const { environment, target } = spec;
  const files = writeAwsFiles(folder, environment, target);
  const own = userProxies(environment);
  if (own === undefined) {
    const warning = "Your proxy is not an HTTP proxy, so Azimuth refuses AWS hosts only in Node and Python programs.";
    return { variables: files, addedProxies: [], warnings: [warning] };
  }
  const proxy = await startGuardProxy({
    own,
    allowedHosts: allowedHostsOf(spec),
    refusesOutside: () => refusesOutside(folder),
    onRefusal: (kind, host) => recordEvent(folder, kind, host),
  });
  const variables = { ...files, ...proxyVariables(environment, target.endpoint, proxy.port) };
  return { variables, proxy, addedProxies: (own.http ?? own.https) ? [] : proxyNames, warnings: [] };
}

/** The cluster itself may run behind a load balancer of AWS. */
function allowedHostsOf({ environment, target }: GuardSpec): readonly string[] {
  const own = [target, ...(target.regions ?? [])].map(({ endpoint }) => new URL(endpoint).hostname);
  return [...own.map(plainHost), ...listedHosts(environment)];
}

function hookSettings(spec: GuardSpec, folder: string, isolation: Isolation): HookSettings {
  const { environment, target } = spec;
  const { endpoint, credentials, controlUrl } = target;
  const allowAws = allowsAws(spec);
  const variables = {
    ...applicationVariables(environment, target),
    ...(!spec.keepsOtherEndpoints && { AWS_ENDPOINT_URL: endpoint }),
    ...(controlUrl && { AZIMUTH_CONTROL_URL: controlUrl, AZIMUTH_CONSOLE: controlUrl }),
    // Test suites often overwrite the AWS variables.
    AZIMUTH_CLUSTER_ENDPOINT: endpoint,
    AZIMUTH_ACCESS_KEY_ID: credentials.accessKeyId,
    AZIMUTH_SECRET_ACCESS_KEY: credentials.secretAccessKey,
    AZIMUTH_GUARD: folder,
    AZIMUTH_ALLOW_AWS: allowAws ? "1" : undefined,
    ...runnerVariables(environment, storedGoFlags(environment)),
    ...(!allowAws && otherProviderVariables(environment)),
    ...isolation.variables,
    ...spec.variables,
    ...expandVariables(spec.env ?? [], endpoint, (name) => environment[name]),
  };
  const prefixes = hookPrefixes(environment);
  return {
    folder,
    allowAws,
    prefixes,
    allowedHosts: allowedHostsOf(spec),
    addedProxies: isolation.addedProxies,
    variables: { ...variables, ...prefixVariables({ ...environment, ...variables }, prefixes) },
    generatedFiles: allowAws ? [] : generatedFiles(folder, environment),
    replaced: Object.fromEntries(Object.keys(isolation.variables).map((name) => [name, environment[name] ?? null])),
  };
}
