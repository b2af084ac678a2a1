// Lints and renders the Helm chart, and gives each container's command line to the parsers that will read it.
// test/kubernetes/check.ts runs the chart on a cluster.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, test } from "node:test";
import { parse } from "yaml";
import { clientVariables } from "@azimuth/cli/client-environment.ts";
import { parseConsoleArguments } from "@azimuth/console/arguments.ts";
import { checkTlsFolder } from "@azimuth/foundation/tls/real-certificates.ts";
import { parseRouterArguments } from "@azimuth/request-router/arguments.ts";
import { parseNodeArguments } from "@azimuth/storage-node/arguments.ts";
import { parseContainerArguments } from "../kubernetes/arguments.ts";
import { consoleArguments, planProcess, ports } from "../kubernetes/plan.ts";
import { root } from "./compose-file.ts";
import { chart, find, needsHelm, podsOf, render, secretOf, type Manifest, type RenderedPod } from "./rendered-chart.ts";

const issued = { tls: { memberSecret: "member", endpointSecret: "endpoint" } };
const everything = {
  nodes: { perZone: 2 },
  routers: { count: 2 },
  clusterDomain: "k8s.example",
  placement: { zones: ["eu-1a", "eu-1b", "eu-1c"] },
  options: {
    region: "eu-west-1",
    capacity: "enforce",
    ttlSweepMs: 86_400_000,
    auth: false,
    functions: { audit: "http://audit/$(POD_NAME)" },
  },
  tls: { authoritySecret: "company-ca", extraNames: ["db.example.com"] },
  credentials: { existingSecret: "root" },
  console: { existingSecret: "login" },
  encryption: { existingSecret: "key" },
  metrics: { podMonitor: { enabled: true, labels: { a: "b" } }, prometheusRule: { enabled: true } },
  archive: {
    volume: { enabled: true },
    s3: { endpoint: "https://s3.example.com", bucket: "backups", existingSecret: "s3" },
  },
  podLabels: { team: "shop" },
  extraEnv: [{ name: "OTEL_EXPORTER_OTLP_ENDPOINT", value: "http://collector:4318" }],
};

function readRelease(objects: readonly Manifest[]) {
  const pods = podsOf(objects).map((pod) => ({ ...pod, ...parseContainerArguments(pod.words) }));
  const wordsOf = ({ release, pod }: (typeof pods)[number]) => {
    const words = planProcess(release, pod).arguments;
    return words.slice(words.findIndex((word) => word.endsWith("main.ts")) + 1);
  };
  const inRole = (wanted: string) => pods.filter(({ role }) => role === wanted);
  const [consolePod] = inRole("console");
  assert.ok(consolePod !== undefined);
  return {
    pods,
    nodes: inRole("node").map((pod) => ({ pod, ...parseNodeArguments(wordsOf(pod), pod.environment) })),
    routers: inRole("router").map((pod) => ({ pod, ...parseRouterArguments(wordsOf(pod), pod.environment) })),
    console: {
      pod: consolePod,
      ...parseConsoleArguments(consoleArguments(consolePod), consolePod.environment),
    },
  };
}

function selects(selector: Readonly<Record<string, string>>, { labels }: RenderedPod): boolean {
  return Object.entries(selector).every(([key, value]) => labels[key] === value);
}

describe("the Helm chart", needsHelm, () => {
  const usual = render();
  const full = render(everything);

  test("passes helm lint", () => {
    assert.match(execFileSync("helm", ["lint", "--strict", chart], { encoding: "utf8" }), /0 chart\(s\) failed/);
    const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    assert.equal(parse(readFileSync(join(chart, "Chart.yaml"), "utf8")).appVersion, version);
  });

  test("gives every value to the process that reads it", () => {
    const {
      pods,
      nodes,
      routers,
      console: { login, endpointPort },
    } = readRelease(full);
    assert.deepEqual(
      nodes.map(({ config }) => `${config.name} ${config.zone}`),
      ["node-1 az-1", "node-4 az-1", "node-2 az-2", "node-5 az-2", "node-3 az-3", "node-6 az-3"],
    );
    for (const { config, buckets, key, pod } of nodes) {
      assert.deepEqual([config.capacity, config.ttlSweepMs, config.colocatesLeaders], ["enforce", 86_400_000, false]);
      assert.deepEqual(
        [buckets.archive, buckets.s3?.endpoint, key.file],
        ["backups", "https://s3.example.com", "/secrets/encryption/key"],
      );
      const [zone] =
        pod.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0]
          .matchExpressions;
      assert.deepEqual(zone.values, [everything.placement.zones[Number(config.zone.at(-1)) - 1]]);
    }
    assert.deepEqual(
      routers.map(({ config }) => [config.name, config.region, config.authentication]),
      [
        ["router-1", "eu-west-1", false],
        ["router-2", "eu-west-1", false],
      ],
    );
    assert.deepEqual(
      routers[0]?.pod.release.options.functions,
      everything.options.functions,
      "Kubernetes does not expand the user's text",
    );
    for (const name of ["db.example.com", "db-azimuth.staging.svc.k8s.example"])
      assert.ok(routers[0]?.httpNames.includes(name), name);
    assert.equal(pods.find(({ role }) => role === "test")?.release.options.archive, "backups");
    assert.deepEqual([login.given, endpointPort], ["ada:secret", 8000]);
  });

  test("has a pod and a port behind every address that a process is given", () => {
    for (const [objects, domain] of [
      [usual, "cluster.local"],
      [full, "k8s.example"],
    ] as const) {
      const {
        pods,
        nodes,
        routers,
        console: { sources },
      } = readRelease(objects);
      const headless = find(objects, "Service", "db-azimuth-pods");
      assert.equal(headless.spec.publishNotReadyAddresses, true);
      for (const { kind, spec } of objects)
        if (kind === "StatefulSet") assert.equal(spec.serviceName, "db-azimuth-pods");
      const listeners = pods
        .filter((pod) => selects(headless.spec.selector, pod))
        .flatMap(({ name, container }) =>
          (container.ports ?? []).map(
            ({ containerPort }: Manifest) => `${name}.db-azimuth-pods.staging.svc.${domain}:${containerPort}`,
          ),
        );
      const sought = [
        ...sources.agents,
        ...[...sources.nodes, ...sources.routers].map(({ http }) => http),
        ...[...nodes, ...routers].flatMap(({ config }) => config.members.map(({ endpoint }) => endpoint)),
        ...nodes.map(({ config }) => config.advertise),
      ];
      assert.deepEqual(
        sought.filter((address) => !listeners.includes(address)),
        [],
      );
      assert.equal(sources.agents.length, nodes.length + routers.length);
      for (const { pod, config } of [...nodes, ...routers]) {
        assert.ok(
          [...sources.nodes, ...sources.routers].some(
            ({ name, http }) => name === config.name && http.startsWith(`${pod.name}.`),
          ),
        );
        const probed = pod.container.ports.find(
          ({ name }: Manifest) => name === pod.container.readinessProbe.httpGet.port,
        );
        assert.equal(probed.containerPort, ports.probes);
      }
    }
  });

  test("mounts every path that a process is given", () => {
    for (const objects of [usual, full]) {
      const { nodes, routers, console } = readRelease(objects);
      const paths = [
        ...nodes.map(({ pod, data, tls, key, buckets }) => ({
          pod,
          used: [data, tls.folder, key.file, ...buckets.folders.values()],
        })),
        ...routers.map(({ pod, tls, key, buckets, certificate }) => ({
          pod,
          used: [tls.folder, key.file, certificate?.key, ...buckets.folders.values()],
        })),
        { pod: console.pod, used: [console.tls.folder, console.certificate?.key, console.history, console.key.file] },
      ];
      for (const {
        pod: { container, name },
        used,
      } of paths) {
        const isMounted = (path: string) =>
          container.volumeMounts.some(({ mountPath }: Manifest) => `${path}/`.startsWith(`${mountPath}/`));
        assert.deepEqual(
          used.filter((path) => path !== undefined && !isMounted(path)),
          [],
          name,
        );
        assert.ok(existsSync(container.command.at(-1).replace("/azimuth", root)));
      }
    }
  });

  test("gives the upgrade's hook every Secret of the user that a pod needs", () => {
    for (const tls of [everything.tls, issued.tls]) {
      const pods = podsOf(render({ ...everything, tls }));
      const secretsOf = (some: readonly RenderedPod[]) =>
        new Set(
          some.flatMap(({ spec, container }) => [
            ...spec.volumes
              .filter(({ name }: Manifest) => container.volumeMounts.some((mount: Manifest) => mount.name === name))
              .flatMap(({ secret }: Manifest) => secret?.secretName ?? []),
            ...container.env.flatMap(({ valueFrom }: Manifest) => valueFrom?.secretKeyRef?.name ?? []),
          ]),
        );
      assert.deepEqual(secretsOf(pods.filter(({ name }) => name.endsWith("before-upgrade"))), secretsOf(pods));
    }
  });

  test("restarts no node and no router when it is scaled", () => {
    const templates = (values: object) =>
      render({ ...issued, ...values })
        .filter(({ kind }) => kind === "StatefulSet")
        .map(({ spec }) => spec.template);
    assert.deepEqual(templates({ nodes: { perZone: 8 }, routers: { count: 8 } }), templates({}));
  });

  test("makes certificates that Azimuth accepts, for all names of both Services, and gives no pod the authority's key", (context) => {
    const folder = mkdtempSync(join(tmpdir(), "azimuth-chart-"));
    context.after(() => rmSync(folder, { recursive: true }));
    for (const [name, text] of Object.entries(secretOf(usual, "db-azimuth-member-tls")))
      writeFileSync(join(folder, name), text);
    checkTlsFolder(folder);
    const endpoint = new X509Certificate(secretOf(usual, "db-azimuth-endpoint-tls")["tls.crt"] ?? "");
    assert.ok(endpoint.checkIssued(new X509Certificate(readFileSync(join(folder, "ca.crt")))));
    for (const name of [
      "db-azimuth",
      "db-azimuth.staging",
      "db-azimuth.staging.svc",
      "db-azimuth-console.staging.svc.cluster.local",
    ]) {
      assert.equal(endpoint.checkHost(name), name);
    }
    assert.equal(endpoint.checkHost("member.azimuth.invalid"), undefined);
    assert.doesNotMatch(JSON.stringify(podsOf(usual).map(({ spec }) => spec)), /db-azimuth-authority/);
    assert.deepEqual(
      full.filter(({ kind }) => kind === "Secret"),
      [],
      "the user's own Secrets replace all generated ones",
    );
  });

  test("limits the alerts to the release's pods, and scrapes them often enough", () => {
    const { spec } = find(full, "PrometheusRule", "db-azimuth");
    for (const { expr } of spec.groups[0].rules) {
      const [, pods] = /namespace="staging",pod=~"([^"]+)"/.exec(expr) ?? assert.fail(expr);
      const names = ["db-azimuth-az-1-0", "db-azimuth-router-1", "db-azimuth-console-5f7-x2", "db-azimuth-2-router-1"];
      assert.deepEqual(
        names.map((name) => new RegExp(`^${pods}$`).test(name)),
        [true, true, true, false],
      );
    }
    assert.deepEqual(find(full, "PodMonitor", "db-azimuth").spec.podMetricsEndpoints[0], {
      port: "admin",
      interval: "5s",
    });
  });

  test("keeps the console's history on a volume, encrypted if the cluster is", () => {
    const claimIn = (objects: readonly Manifest[]) => find(objects, "PersistentVolumeClaim", "db-azimuth-console");
    const historyIn = (objects: readonly Manifest[]) => {
      const { history, key, pod } = readRelease(objects).console;
      const volume = pod.spec.volumes.find(({ name }: Manifest) => name === "data");
      return [history, key.file, volume?.persistentVolumeClaim.claimName, claimIn(objects)?.spec.accessModes[0]];
    };
    assert.deepEqual(historyIn(usual), ["/data/history", undefined, "db-azimuth-console", "ReadWriteOnce"]);
    assert.equal(historyIn(full)[1], "/secrets/encryption/key");
    const without = render({ console: { storage: { enabled: false } }, encryption: { existingSecret: "key" } });
    assert.deepEqual(historyIn(without), Array(4).fill(undefined));
    // A release of an older chart that reuses its values has no console.storage.
    const reused = render({ console: { storage: null }, nodes: { storage: { className: "fast" } } });
    assert.deepEqual([historyIn(reused)[0], claimIn(reused).spec.storageClassName], ["/data/history", "fast"]);
  });

  test("publishes the variables of `azimuth env`", () => {
    const { AZIMUTH_CONSOLE, ...published } = {
      ...find(usual, "ConfigMap", "db-azimuth-client").data,
      ...secretOf(usual, "db-azimuth-credentials"),
    };
    const credentials = { accessKeyId: published.AWS_ACCESS_KEY_ID, secretAccessKey: published.AWS_SECRET_ACCESS_KEY };
    const endpoint = readRelease(usual).routers[0]?.endpoint ?? "";
    assert.deepEqual(published, clientVariables({ endpoint, region: "us-east-1", credentials }));
    assert.equal(AZIMUTH_CONSOLE, "http://db-azimuth-console.staging.svc:8080");
  });

  test("runs every pod without privileges, with requests, and within the network policy", () => {
    const policy = find(usual, "NetworkPolicy", "db-azimuth").spec;
    for (const pod of podsOf(usual)) {
      const { securityContext, resources } = pod.container;
      assert.ok(pod.spec.securityContext.runAsNonRoot && securityContext.readOnlyRootFilesystem, pod.name);
      assert.equal(pod.spec.automountServiceAccountToken, false, pod.name);
      assert.ok(
        resources.requests.cpu && resources.requests.memory && selects(policy.podSelector.matchLabels, pod),
        pod.name,
      );
    }
    const closed = find(
      render({ ...issued, networkPolicy: { clients: [], monitoring: [] } }),
      "NetworkPolicy",
      "db-azimuth",
    );
    assert.deepEqual(closed.spec.ingress, [{ from: [{ podSelector: policy.podSelector }] }]);
    const budget = find(full, "PodDisruptionBudget", "db-azimuth-nodes").spec;
    assert.deepEqual(
      [budget.maxUnavailable, podsOf(full).filter((pod) => selects(budget.selector.matchLabels, pod)).length],
      [1, 6],
    );
  });

  test("rejects invalid values, and names the cause", () => {
    for (const [values, message] of [
      [{ nodes: { perZone: 0 } }, /perZone/],
      [{ options: { capacty: "enforce" } }, /capacty/],
      [{ options: { reads: "old" } }, /reads/],
      [{ placement: { zones: ["a", "b"] } }, /three zones/],
      [{ fullnameOverride: "x".repeat(45) }, /at most 44/],
      [{ tls: { memberSecret: "a", authoritySecret: "b" } }, /not both/],
      [{ archive: { s3: { endpoint: "http://s3" } } }, /needs archive.s3.bucket/],
    ] as const)
      assert.throws(() => render({ ...issued, ...values }), message);
  });
});
