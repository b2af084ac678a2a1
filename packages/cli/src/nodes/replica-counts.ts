// Reads what a cluster answers to the commands on nodes, and puts its refusals into sentences.
import { listAt, numberAt, stringAt } from "@azimuth/operator/json-fields.ts";
import type { NodeManager } from "../cluster/cluster-client.ts";
import { CommandError } from "../command-error.ts";

/** A node by the cluster's map. */
export interface NodeCopies {
  readonly name: string;
  readonly zone: string;
  readonly state: string;
  readonly copies: number;
  /** Of these, what is coming or going. */
  readonly moving: number;
  readonly holdsControl: boolean;
}

export async function copiesOf(manager: NodeManager): Promise<readonly NodeCopies[]> {
  const { status, body } = await manager.listReplicas();
  if (status !== 200) throw new CommandError(sentenceIn({ status, body }));
  return listAt(body, "nodes").map((node) => ({
    name: stringAt(node, "name") ?? "",
    zone: stringAt(node, "zone") ?? "",
    state: stringAt(node, "state") ?? "",
    copies: numberAt(node, "copies") ?? 0,
    moving: numberAt(node, "moving") ?? 0,
    holdsControl: (node as { readonly holdsControl?: unknown }).holdsControl === true,
  }));
}

export function sentenceIn({ status, body }: Awaited<ReturnType<NodeManager["listReplicas"]>>): string {
  return stringAt(body, "error") ?? `The answer was ${status}.`;
}

export function unknownNode(name: string, nodes: readonly { readonly name: string }[]): CommandError {
  const names = nodes.map((node) => node.name)
    .toSorted((left, right) => left.localeCompare(right, "en", { numeric: true }));
  return new CommandError(`There is no node ${name}; there are ${names.join(", ")}.`);
}
