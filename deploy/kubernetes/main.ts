// The entry point of every container of the Helm chart (deploy/helm/azimuth). Its first argument is the role:
//
//   node, router     runs the pod's process under a host agent, and answers Kubernetes' probes (run-pod.ts)
//   console          runs the console
//   before-upgrade   checks the new settings, and drains the nodes that the upgrade removes (before-upgrade.ts)
//   test             uses the cluster as an application does, for `helm test` (smoke-test.ts)
//
// A failure is one sentence on standard error, which `kubectl describe pod` shows.
import { checkTlsFolder } from "@azimuth/foundation/tls/real-certificates.ts";
import { createRealProcessHost } from "@azimuth/operator/hosting/real-process-host.ts";
import { parseContainerArguments, type ContainerArguments } from "./arguments.ts";
import { consoleArguments } from "./plan.ts";

const host = createRealProcessHost();
try {
  await run(parseContainerArguments(host.arguments));
} catch (error) {
  host.exit(1, `azimuth: ${(error as Error).message}`);
}

/** Loads only the role's own code, because a supervisor stays in memory beside its process. */
async function run(config: ContainerArguments): Promise<void> {
  const { role, release } = config;
  if (role !== "test") checkTlsFolder(release.tls);
  switch (role) {
    case "node":
    case "router":
      return (await import("./run-pod.ts")).runPod(host, config);
    case "console":
      return (await import("@azimuth/console/real-console.ts")).runConsole({
        ...host,
        arguments: consoleArguments(config),
      });
    case "before-upgrade":
      return (await import("./before-upgrade.ts")).beforeUpgrade(host, config);
    case "test":
      return (await import("./smoke-test.ts")).smokeTest(host, config);
  }
}
