// The faults of the console's test, each with the facts that the console must state about it. Whether requests succeed
// is not among them, because the independent client decides that.
import type { OutsideCause } from "@azimuth/faults/outside-fault.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { nodeWithSomePartitions } from "../../cluster/partial-loss.ts";
import { separate } from "../firewall.ts";
import type { Project } from "../project.ts";
import { witnessTable } from "./sdk-client.ts";

export interface Controls extends Project {
  /** Calls the console's API, with a POST if there is a body. */
  readonly api: <Reply>(path: string, body?: object) => Promise<Reply>;
}

export interface Case {
  readonly name: string;
  /** Returns the function that ends the fault. */
  inject(controls: Controls): Promise<() => unknown>;
  readonly header: RegExp;
  /** The one outside fault that must be recorded; absent for an injected fault. */
  readonly outside?: { readonly cause: OutsideCause; readonly sentence: RegExp };
  /** The processes whose death and return the log must have, once each. */
  readonly down?: readonly string[];
  /** The description of the outage, if it affects only some keys or operations. */
  readonly partial?: RegExp;
  /** The state of the header, if other writes succeed while all those of the client fail. */
  readonly state?: "partial";
}

const servicesByZone: Readonly<Record<string, readonly string[]>> = {
  "az-1": ["node-1", "node-4", "router-1"],
  "az-2": ["node-2", "node-5", "router-2"],
  "az-3": ["node-3", "node-6", "router-3"],
};
const targets = [...Object.keys(servicesByZone), "node-4", "router-1"];
const whole = /6 of 6 nodes are running; all \d+ .* have a leader\.$/;
const oneLinkCut = /running, az-1 and az-2 are partly cut off; all \d+ .* have a leader\.$/;
const someKeys = /^writes to \d+% of the keys/;
const allWrites = /^writes to the table/;
const dockerActions = [
  ["stop", "start", "shutdown"],
  ["kill", "start", "no-response"],
  ["pause", "unpause", "no-response"],
] as const;

export const cases: readonly Case[] = [
  ...targets.flatMap(buttonCases),
  ...[...targets, "balancer"].flatMap(dockerCases),
  { name: "button link az-1 az-2", inject: faults({ kind: "cut", target: "az-2", from: "az-1" }), header: oneLinkCut },
  {
    name: "button link routers az-3",
    header: /partly cut off; all \d+ .* have a leader\.$/,
    inject: faults(...[1, 2].map((number) => ({ kind: "cut", target: "az-3", from: `router-${number}` }))),
  },
  {
    name: "firewall link az-1 az-2",
    inject: (controls) => separate(controls, servicesOf("az-1"), servicesOf("az-2")),
    header: oneLinkCut,
    outside: { cause: "partition", sentence: /^The link between az-1 and az-2 was cut/ },
  },
  {
    name: "button kill two zones",
    inject: faults({ kind: "kill", target: "az-1" }, { kind: "kill", target: "az-2" }),
    header: /no quorum\. 2 of 6 nodes and 1 of 3 routers/,
    down: ["az-1", "az-2"].flatMap(servicesOf),
  },
  {
    name: "dialog errors",
    inject: faults({ kind: "responses", effect: "InternalServerError" }),
    header: /InternalServerError/,
  },
  { name: "partial lost partitions", inject: nodeAndZone("kill"), header: /no quorum/, partial: someKeys },
  { name: "partial cut and kill", inject: nodeAndZone("cut"), header: /no quorum/, partial: someKeys },
  {
    name: "partial full disks",
    header: /nodes are running/,
    partial: allWrites,
    inject: faults(...["az-1", "az-2"].map((target) => ({ kind: "full-disk", target }))),
  },
  {
    name: "partial write errors",
    header: /InternalServerError/,
    partial: allWrites,
    state: "partial",
    inject: faults({ kind: "responses", effect: "InternalServerError", operation: "PutItem" }),
  },
  {
    name: "docker starve node-5",
    header: /nodes are running/,
    outside: { cause: "starved", sentence: /^node-5 was starved/ },
    inject: docker("node-5", "update --cpu-quota 1500", "update --cpu-quota -1"),
  },
  {
    name: "crash node-2",
    header: whole,
    outside: { cause: "crash", sentence: /^node-2 crashed/ },
    down: ["node-2"],
    async inject({ api, run }) {
      const { nodes } = await api<ClusterStatus>("status");
      await run(`docker compose exec -T node-2 sh -c 'kill -KILL ${nodes.find(({ name }) => name === "node-2")?.pid}'`);
      return () => {};
    },
  },
];

/** Sends the requests of the page's buttons: one that begins the fault, and the one that the page then offers. */
function buttonCases(target: string): readonly Case[] {
  const press = (action: string, undo?: string): Pick<Case, "name" | "inject"> => ({
    name: `button ${action} ${target}`,
    async inject({ api }) {
      await (action === "restart" ? api("planned-stop", { action, target, waitMs: 15_000 }) : api(action, { target }));
      return () => undo && api(undo, { target });
    },
  });
  const down = servicesOf(target);
  return [
    { ...press("kill", "restart"), header: headerWithout(target), down },
    { ...press("pause", "resume"), header: headerWithout(target), down },
    { ...press("restart"), header: whole, down },
    { ...press("cut", "heal"), header: new RegExp(`6 of 6 nodes are running, ${target} is cut off; all`) },
  ];
}

function dockerCases(target: string): readonly Case[] {
  const stopping = dockerActions.map(([action, undo, cause]): Case => ({
    name: `docker ${action} ${target}`,
    inject: docker(target, action, undo),
    header: headerWithout(target),
    outside: { cause, sentence: new RegExp(`^${target} (was shut down|stopped responding)`) },
    down: servicesOf(target),
  }));
  // A single container still has its zone's network, where another node relays its messages.
  const state = target in servicesByZone ? "cut off" : "partly cut off";
  const all = [
    ...stopping,
    {
      name: `docker disconnect ${target}`,
      header: new RegExp(`6 of 6 nodes are running, ${target} is ${state}; all`),
      inject: docker(target, "network disconnect BACKBONE", "network connect --alias SERVICE BACKBONE"),
      outside: { cause: "partition", sentence: new RegExp(`^${target} was cut off from`) },
    } satisfies Case,
  ];
  return target !== "balancer"
    ? all
    : all.map((each) => ({
        ...each,
        header: /the endpoint does not respond.* 6 of 6 nodes are running;/,
        down: [],
        outside: { cause: "endpoint", sentence: /^The endpoint stopped responding/ },
      }));
}

function headerWithout(target: string): RegExp {
  if (target in servicesByZone)
    return /4 of 6 nodes and 2 of 3 routers are running; all (\d+) .* have a leader, and \1 lack a current/;
  if (target.startsWith("node")) return /5 of 6 nodes are running; all \d+ .* have a leader/;
  return /6 of 6 nodes and 2 of 3 routers are running; all \d+ .* have a leader\.$/;
}

function faults(...specs: readonly object[]): Case["inject"] {
  return async ({ api }) => {
    for (const spec of specs) await api("faults", spec);
    return () => api("heal", {});
  };
}

/** Kills a node with some of the client's partitions, and gives another zone a fault. */
function nodeAndZone(kind: string): Case["inject"] {
  return async (controls) => {
    const { node, otherZone } = nodeWithSomePartitions(await controls.api<ClusterStatus>("status"), witnessTable);
    return faults({ kind: "kill", target: node }, { kind, target: otherZone })(controls);
  };
}

function docker(target: string, begin: string, end: string): Case["inject"] {
  return async ({ run, name }) => {
    const onAll = (command: string) =>
      Promise.all(
        servicesOf(target).map((service) =>
          run(
            `docker ${command.replace("BACKBONE", `${name}_backbone`).replace("SERVICE", service)} ${name}-${service}-1`,
          ),
        ),
      );
    await onAll(begin);
    return () => onAll(end);
  };
}

function servicesOf(target: string): readonly string[] {
  return servicesByZone[target] ?? [target];
}
