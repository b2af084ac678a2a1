// Writes the JSON schema of the Helm chart's values. Its start options come from the table of options, so Helm rejects
// a misspelled or invalid one before it changes anything. deploy/helm/azimuth/values.yaml explains the other values.
import { clusterOptions, type ClusterOption } from "@azimuth/operator/options.ts";
import { nodesPerZoneMax, routersMax } from "../../deploy/kubernetes/arguments.ts";

type Schema = Readonly<Record<string, unknown>>;

/** The chart derives the first three from `archive`, and it has neither further ports nor further regions. */
const omittedOptions: readonly string[] = ["buckets", "s3Endpoint", "archive", "vpcEndpoints", "regionRtt"];

const text: Schema = { type: "string" };
const word: Schema = { type: "string", minLength: 1 };
const flag: Schema = { type: "boolean" };
/** An object of the Kubernetes API, which Kubernetes validates. */
const anyObject: Schema = { type: "object" };
const texts: Schema = { type: "object", additionalProperties: text };
const hostName: Schema = { type: "string", pattern: "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$" };
const quantity: Schema = { type: "string", pattern: "^[0-9]+(\\.[0-9]+)?([KMGTP]i|[kMGTP])$" };
const optionalUrl: Schema = { type: "string", pattern: "^(https?://.+)?$" };
const existingSecret = text;

export function chartSchema(): string {
  const service = record({ type: { enum: ["ClusterIP", "NodePort", "LoadBalancer"] }, annotations: texts });
  const options = clusterOptions.filter(
    ({ name, processes }) => processes.length > 0 && !omittedOptions.includes(name),
  );
  const values = record({
    global: anyObject,
    image: record({
      repository: word,
      tag: { type: ["string", "integer"] },
      pullPolicy: { enum: ["Always", "IfNotPresent", "Never"] },
      pullSecrets: list(record({ name: word })),
    }),
    fullnameOverride: text,
    clusterDomain: hostName,
    options: record(Object.fromEntries(options.map((option) => [option.name, schemaOf(option)]))),
    placement: record({ enabled: flag, topologyKey: word, zones: { ...list(word), uniqueItems: true } }),
    nodes: record({
      perZone: integer(1, nodesPerZoneMax),
      drainTimeoutSeconds: integer(1, 86_400),
      stopTimeoutSeconds: integer(1, 86_400),
      storage: record({ size: quantity, className: text }),
      resources: anyObject,
    }),
    routers: record({ count: integer(1, routersMax), service, resources: anyObject }),
    console: record({
      existingSecret,
      storage: record({ enabled: flag, size: quantity, className: text }),
      service,
      resources: anyObject,
    }),
    hooks: record({ resources: anyObject }),
    credentials: record({ existingSecret }),
    tls: record({ memberSecret: text, endpointSecret: text, authoritySecret: text, extraNames: list(hostName) }),
    encryption: record({ existingSecret }),
    archive: record({
      volume: record({ enabled: flag, existingClaim: text, className: text, size: quantity }),
      s3: record({ endpoint: optionalUrl, region: word, bucket: text, existingSecret }),
    }),
    networkPolicy: record({ enabled: flag, clients: list(anyObject), monitoring: list(anyObject) }),
    metrics: record({
      annotations: flag,
      podMonitor: record({ enabled: flag, labels: texts }),
      prometheusRule: record({ enabled: flag, labels: texts }),
    }),
    podAnnotations: texts,
    podLabels: texts,
    nodeSelector: texts,
    tolerations: list(anyObject),
    extraEnv: list(anyObject),
    podSecurityContext: anyObject,
    securityContext: anyObject,
  });
  const head = { $schema: "http://json-schema.org/draft-07/schema#", $comment: "`npm run docs` writes this file." };
  return `${JSON.stringify({ ...head, ...values }, undefined, 2)}\n`;
}

function schemaOf(option: ClusterOption): Schema {
  switch (option.type) {
    case "boolean":
      return flag;
    case "integer":
      return integer(option.min, option.max);
    case "choice":
      return { enum: option.choices };
    case "string":
      return word;
    case "map":
      return texts;
    case "list":
      return list(word);
  }
}

function record(properties: Readonly<Record<string, Schema>>): Schema {
  return { type: "object", additionalProperties: false, properties };
}

function list(items: Schema): Schema {
  return { type: "array", items };
}

function integer(minimum: number, maximum: number): Schema {
  return { type: "integer", minimum, maximum };
}
