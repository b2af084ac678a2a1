// Observes what programs can rely on: the exit code and the JSON members of each command of a6441abb, the members of its
// routes, and its metrics. Each observation is a list of facts, and a later version must show all recorded facts.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fetchAsOwner } from "../../owner-fetch.ts";
import type { Checkout } from "./checkout.ts";

export type Observations = Record<string, readonly string[]>;

/** Every flag of `azimuth start` that a cluster with data accepts, with a value that the replay can work with. */
export const startFlags = `--nodes-per-zone 1 --routers 1 --no-strict-tls --no-strict-signatures --region us-east-1
  --account-id 000000000000 --partition-mb 10240 --partitions-per-table 1 --ttl-sweep-ms 60000 --ttl-update-interval-ms 0
  --no-table-wait --reads kind --reads-seed 1 --capacity count --partition-units 3000,1000 --heat-seconds 60 --recognise-retries
  --time-limit-ms 5000 --function changes=./changes.mjs --destination lost=./lost.jsonl --function-seconds 60
  --bucket files=./files --log-level info`;

const drill = `name: short
description: A drill with the field names of a6441abb.
load: { counter: 20 }
steady: 1s
steps:
  - { at: 0s, fault: answers, disturbance: lost, percent: 50, for: 2s }
recovery: 2s
claims:
  - errors: 100%
  - recovery: 5s
  - mistakes: 0
`;

/** The commands in the order in which they run. Each gets `--data`. */
const commands = [
  "status",
  "status --json",
  "env",
  "export Orders orders.csv --separator ; --decimal ,",
  "export Orders - --format jsonl",
  "import orders.csv Copy --key id:S --types state:S --encoding utf-8",
  "import orders.csv Copy --all-text",
  "import nothing.csv Copy",
  "capacity",
  "capacity --json",
  "capacity --heat Orders --minutes 60",
  "cost",
  "cost --json",
  "explain-access reader GetItem Orders --json",
  "explain-access reader DeleteItem Orders",
  "explain-access",
  "trail --event CreateTable --last 5 --json",
  "trail --user reader --resource Orders",
  "trail --items",
  "certificate",
  "delay node-2 --ms 5 --jitter-ms 1 --from node-3 --for 60s",
  "loss node-2 --percent 1",
  "slow-disk node-2 --ms 1",
  "clock-jump node-2 --ms -5",
  "clock-drift node-2 --percent 1",
  "index-lag --ms 5",
  "stale-reads",
  "full-disk node-2",
  "answers --disturbance lost --percent 5 --operation PutItem --table Orders --key-prefix z",
  "cut node-2 --one-way",
  "faults",
  "faults --json",
  "heal node-2",
  "heal",
  'pause "leader of Orders" --for 1s',
  "kill node-3 --for 60s",
  "heal",
  "delay node-2",
  "delay nobody --ms 5",
  "drain node-9",
  "remove-node node-1",
  "add-node",
  "replicate Orders",
  "encrypt",
  "drill run short.yaml --reports reports",
  "drill run nothing.yaml",
  "reset",
];
const commandsWithoutCluster = ["drill list", "drill new mine", "drill", "start --port x", "status --no-such-flag"];

const routes = {
  console: ["/api/status", "/api/capacity", "/api/faults", "/api/nodes", "/api/drills", "/api/now"],
  router: ["/status", "/capacity"],
  node: ["/status"],
  agent: ["/processes", "/faults"],
};
/** The members whose values programs compare. Their facts include the value. */
const enumerations = /(fault\.(kind|disturbance)|debts\[\]\.verdict)$/;

export function writeInputFiles(folder: string): void {
  writeFileSync(join(folder, "changes.mjs"), "export function handler() {}\n");
  writeFileSync(join(folder, "short.yaml"), drill);
}

export async function observe(checkout: Checkout): Promise<Observations> {
  const observations: Observations = {};
  for (const [index, line] of [...commands.map((each) => `${each} --data DATA`), ...commandsWithoutCluster].entries()) {
    const { status, stdout } = checkout.run(line);
    const facts = line.includes("--json") && stdout !== "" ? factsOf(JSON.parse(stdout)) : [];
    const variables = Array.from(stdout.matchAll(/^export (\w+)=/gm), ([, name]) => `variable ${name}`);
    // Whether a drill of two seconds finds a write that was applied twice is a matter of chance.
    const exitCode = line.startsWith("drill run short") && status === 0 ? 1 : status;
    observations[`${index + 1}. azimuth ${line}`] = [`exit code ${exitCode}`, ...facts, ...variables];
    if (line.startsWith("faults --json")) Object.assign(observations, await observeRoutes(checkout));
  }
  observations["the drill's JSON report"] = factsOf(
    JSON.parse(readFileSync(join(checkout.folder, "reports/short.json"), "utf8")),
  );
  return observations;
}

/** Returns the recorded facts that are missing now. The members of what is empty or null this time cannot be compared. */
export function missingFacts(recorded: readonly string[], observed: readonly string[]): readonly string[] {
  const isBelowEmpty = (fact: string): boolean =>
    Array.from(fact.matchAll(/\.|\[\]/g), ({ index }) => fact.slice(0, index)).some(
      (parent) =>
        observed.includes(parent) &&
        !observed.some((each) => each.startsWith(`${parent}.`) || each.startsWith(`${parent}[`)),
    );
  return recorded.filter((fact) => !observed.includes(fact) && !isBelowEmpty(fact));
}

export async function observeRoutes(checkout: Checkout, paths = routes): Promise<Observations> {
  const { console, routerHttp, nodes, agents } = checkout.plan();
  const addresses = {
    console,
    router: `http://${routerHttp}`,
    node: `http://${nodes[0]?.http}`,
    agent: `http://${agents[0]}`,
  };
  const observations: Observations = {};
  for (const [name, address] of Object.entries(addresses)) {
    for (const path of paths[name as keyof typeof routes]) {
      const response = await fetchAsOwner(checkout.data, `${address}${path}`);
      observations[`${name} ${path}`] = [`status ${response.status}`, ...factsOf(await response.json())];
    }
    const metrics = await (await fetchAsOwner(checkout.data, `${address}/metrics`)).text();
    observations[`${name} /metrics`] = Array.from(
      metrics.matchAll(/^# TYPE (\S+ \S+)/gm),
      ([, metric]) => `metric ${metric}`,
    );
  }
  return observations;
}

/** Returns the path of every member of a JSON value; `[]` stands for any element. */
export function factsOf(json: unknown): readonly string[] {
  const facts = new Set<string>();
  const visit = (value: unknown, path: string): void => {
    facts.add(path);
    if (enumerations.test(path)) facts.add(`${path} is ${String(value)}`);
    if (Array.isArray(value)) for (const element of value) visit(element, `${path}[]`);
    else if (typeof value === "object" && value !== null)
      for (const [name, member] of Object.entries(value)) visit(member, `${path}.${name}`);
  };
  visit(json, "$");
  return [...facts].toSorted();
}
