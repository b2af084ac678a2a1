// Builds the x-azimuth-replica response header, which names the replicas that served a request.
import type { RespondingReplica } from "@azimuth/cluster/delivery/dispatch.ts";

/** A scan may visit more partitions than fit in a header. */
const replicasNamedMax = 16;

/** Returns the header value: the replicas that responded, in order, each once. Undefined if there are none. */
export function nameReplicas(answeredBy: readonly RespondingReplica[]): string | undefined {
  const [first] = answeredBy;
  if (first === undefined) return undefined;
  if (answeredBy.length === 1) return nameReplica(first);
  const names = [...new Set(answeredBy.map(nameReplica))];
  if (names.length > replicasNamedMax) names.splice(replicasNamedMax, Infinity, "...");
  return names.join(", ");
}

/** The last name built. Reusing the same string makes later comparisons and lookups of it free. */
let lastNamed: (RespondingReplica & { readonly name: string }) | undefined;

function nameReplica({ node, partition, replica, leads }: RespondingReplica): string {
  const last = lastNamed;
  if (last?.node === node && last.partition === partition && last.replica === replica && last.leads === leads) {
    return last.name;
  }
  const name = `${node}; partition=${partition}; replica=${replica}; role=${leads ? "leader" : "follower"}`;
  lastNamed = { node, partition, replica, leads, name };
  return name;
}
