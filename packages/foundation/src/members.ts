// Parses the list of the cluster's initial nodes, which every process is given at its start:
// `node-1=az-1=127.0.0.1:7101,node-2=…`. These nodes found the cluster together; the control plane (Raft group 0)
// starts on the first node of each zone. Later members are in the cluster map.
import { formatAddress, parseAddress } from "./address.ts";

export interface Member {
  readonly name: string;
  readonly zone: string;
  /** The host:port of the node's gRPC listener. */
  readonly endpoint: string;
}

/** Parses the list, and throws an Error with a one-line message if it is malformed. */
export function parseMembers(text: string): readonly Member[] {
  const members = text.split(",").map((part): Member => {
    const [name, zone, endpoint = "", ...rest] = part.split("=");
    const address = parseAddress(endpoint);
    if (!name || !zone || address === undefined || rest.length > 0) {
      throw new Error(`--members: "${part}" is not of the form name=zone=host:port`);
    }
    return { name, zone, endpoint: formatAddress(address) };
  });
  const names = new Set(members.map((member) => member.name));
  if (names.size !== members.length) throw new Error("--members names a node twice");
  return members;
}

export function formatMembers(members: readonly Member[]): string {
  return members.map(({ name, zone, endpoint }) => `${name}=${zone}=${endpoint}`).join(",");
}

/** Returns the numbers (positions from 1) of the nodes on which group 0 starts: the first member of each zone. */
export function controlFounders(members: readonly Member[]): readonly number[] {
  const zones = new Set<string>();
  const founders: number[] = [];
  members.forEach((member, position) => {
    if (zones.has(member.zone) || zones.size === 3) return;
    zones.add(member.zone);
    founders.push(position + 1);
  });
  return founders;
}
