// Runs helm, kubectl and azimuth on the release of check.ts, and its application's pod.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ImportTableDescription } from "@aws-sdk/client-dynamodb";
import { buildSync } from "esbuild";
import { root } from "../../scripts/source-files.ts";
import type { Interval, Verification } from "./application.ts";

export const namespace = "azimuth-check";
export const prefix = "db-azimuth";
const chartPath = "deploy/helm/azimuth";

export interface Pod {
  readonly name: string;
  readonly uid: string;
  readonly component: string;
  readonly image: string;
  readonly createdAt: number;
  /** The Kubernetes node that runs it. */
  readonly machine: string;
  readonly isReady: boolean;
  readonly restarts: number;
  readonly secrets: readonly string[];
}

export class Release {
  readonly #context: string;
  readonly #wrapper: readonly string[];

  /** `wrapper` is a command that runs helm and kubectl where the cluster is reachable, or is empty. */
  constructor(context: string, wrapper: readonly string[]) {
    this.#context = context;
    this.#wrapper = wrapper;
  }

  kubectl(...words: readonly string[]): Promise<string> {
    return this.#kubectl(words);
  }

  helm(...words: readonly string[]): Promise<string> {
    return run([...this.#wrapper, "helm", "--kube-context", this.#context, "--namespace", namespace, ...words]);
  }

  /** Installs or upgrades the chart, and waits until it is ready. */
  deploy(verb: "install" | "upgrade", ...values: readonly string[]): Promise<string> {
    return this.#deploy(verb, join(root, chartPath), values);
  }

  /** Installs the chart of an earlier commit, with the image azimuth-COMMIT. */
  async installCommit(commit: string, values: readonly string[]): Promise<string> {
    const folder = mkdtempSync(join(tmpdir(), "azimuth-chart-"));
    try {
      const chart = join(folder, "azimuth.tgz");
      await run(["git", "-C", root, "archive", "--prefix=azimuth/", "--output", chart, `${commit}:${chartPath}`]);
      return await this.#deploy("install", chart, [...values, `image.repository=azimuth-${commit}`]);
    } finally {
      rmSync(folder, { recursive: true });
    }
  }

  #deploy(verb: "install" | "upgrade", chart: string, values: readonly string[]): Promise<string> {
    return this.helm(
      verb,
      "db",
      chart,
      "--wait",
      "--timeout",
      "10m",
      verb === "install" ? "--create-namespace" : "--reuse-values",
      ...values.flatMap((value) => ["--set", value]),
    );
  }

  azimuth(...words: readonly string[]): Promise<string> {
    return this.kubectl("exec", `deploy/${prefix}-console`, "--", "azimuth", ...words);
  }

  /** Runs `azimuth drill observe` with these flags, and `act` once it observes. Returns its output, or throws if it fails. */
  async observe(words: readonly string[], act: () => Promise<unknown>): Promise<string> {
    const { promise: isObserving, resolve } = Promise.withResolvers<void>();
    const output = this.#kubectl(["exec", `deploy/${prefix}-console`, "--", "azimuth", "drill", "observe", ...words], {
      onOutput: (text) => text.includes("Observing") && resolve(),
    });
    return (await Promise.all([output, isObserving.then(act)]))[0];
  }

  /** Reads a JSON route of the console's API. */
  async console(path: string) {
    return JSON.parse(await this.consoleText(path));
  }

  consoleText(path: string): Promise<string> {
    const script = `fetch("http://127.0.0.1:8080${path}", { headers: { authorization: "Basic " + btoa(process.env.AZIMUTH_LOGIN) } })
      .then((response) => response.text()).then(console.log)`;
    return this.kubectl("exec", `deploy/${prefix}-console`, "--", "node", "-e", script);
  }

  async pods(): Promise<readonly Pod[]> {
    const { items } = JSON.parse(
      await this.kubectl("get", "pods", "-o", "json", "-l", "app.kubernetes.io/instance=db"),
    );
    const pods: Pod[] = [];
    for (const { metadata, spec, status } of items) {
      const ready = status.conditions?.find(({ type }: { type: string }) => type === "Ready");
      pods.push({
        name: metadata.name,
        uid: metadata.uid,
        component: metadata.labels["app.kubernetes.io/component"],
        machine: spec.nodeName,
        isReady: ready?.status === "True" && metadata.deletionTimestamp === undefined,
        image: spec.containers[0].image,
        createdAt: Date.parse(metadata.creationTimestamp),
        restarts: status.containerStatuses?.[0].restartCount ?? 0,
        secrets: spec.volumes.flatMap(({ secret }: { secret?: { secretName: string } }) => secret?.secretName ?? []),
      });
    }
    return pods.filter(({ component }) => component !== "test" && component !== "before-upgrade");
  }

  /** Runs application.ts in the release's image, which has Node. The bundle with the SDK fits into a ConfigMap. */
  async startApplication(): Promise<void> {
    const bundle = buildSync({
      entryPoints: [join(import.meta.dirname, "application.ts")],
      bundle: true,
      minify: true,
      write: false,
      platform: "node",
      format: "esm",
      mainFields: ["module", "main"],
      banner: {
        js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
      },
    });
    const image = await this.kubectl(
      "get",
      `deploy/${prefix}-console`,
      "-o",
      "jsonpath={.spec.template.spec.containers[0].image}",
    );
    const metadata = { name: "application" };
    const container = {
      name: "application",
      image,
      imagePullPolicy: "IfNotPresent",
      command: ["node", "/application/main.mjs"],
      env: [{ name: "AWS_EC2_METADATA_DISABLED", value: "true" }],
      envFrom: [{ configMapRef: { name: `${prefix}-client` } }, { secretRef: { name: `${prefix}-credentials` } }],
      volumeMounts: [{ name: "code", mountPath: "/application" }],
      readinessProbe: { tcpSocket: { port: 8090 }, periodSeconds: 2 },
    };
    const volumes = [{ name: "code", configMap: metadata }];
    const spec = { restartPolicy: "Never", terminationGracePeriodSeconds: 1, containers: [container], volumes };
    await this.#kubectl(["create", "-f", "-"], {
      input: JSON.stringify({
        apiVersion: "v1",
        kind: "List",
        items: [
          { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "main.mjs": bundle.outputFiles[0]?.text } },
          { apiVersion: "v1", kind: "Pod", metadata, spec },
        ],
      }),
    });
    await this.kubectl("wait", "pod/application", "--for=condition=Ready", "--timeout=120s");
  }

  async askApplication(path: "interval"): Promise<Interval>;
  async askApplication(path: "verify"): Promise<Verification>;
  async askApplication(path: "import/start" | "import/describe"): Promise<ImportTableDescription>;
  async askApplication(path: "import/count"): Promise<readonly number[]>;
  async askApplication(path: "import/delete"): Promise<unknown>;
  async askApplication(path: string): Promise<unknown> {
    return JSON.parse(
      await this.kubectl("get", "--raw", `/api/v1/namespaces/${namespace}/pods/application:8090/proxy/${path}`),
    );
  }

  /** Asks the API server whether the disruption budget would allow a pod's eviction now. */
  mayEvict(name: string): Promise<boolean> {
    const eviction = {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name },
      deleteOptions: { dryRun: ["All"] },
    };
    const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`;
    return this.#kubectl(["create", "--raw", path, "-f", "-"], { input: JSON.stringify(eviction) }).then(
      () => true,
      (error: Error) => (error.message.includes("disruption budget") ? false : Promise.reject(error)),
    );
  }

  #kubectl(words: readonly string[], streams: Streams = {}): Promise<string> {
    return run([...this.#wrapper, "kubectl", "--context", this.#context, "--namespace", namespace, ...words], streams);
  }
}

interface Streams {
  readonly input?: string;
  readonly onOutput?: (text: string) => unknown;
}

/** Returns a command's output, or throws an error with that output. */
export function run(
  [command = "", ...words]: readonly string[],
  { input = "", onOutput }: Streams = {},
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(command, words, { maxBuffer: 64 << 20, timeout: 900_000 }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout.trim());
      else reject(new Error(`${[command, ...words].join(" ")} failed:\n${stdout}${stderr || error.message}`));
    });
    child.stdout?.on("data", (text: string) => onOutput?.(text));
    child.stdin?.on("error", () => {}).end(input);
  });
}
