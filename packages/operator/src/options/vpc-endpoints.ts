// Reads the flag --vpc-endpoint of `azimuth start` and of a router: further ports of the router, each of which stands
// for a VPC endpoint. Policies know a request that arrived there by aws:SourceVpce.
import { FlagError } from "@azimuth/foundation/flags.ts";

/** Ports by ids, of entries like vpce-office=8001. Throws a FlagError. */
export function vpcEndpointsIn(entries: readonly string[]): ReadonlyMap<string, string> {
  const portById = new Map<string, string>();
  for (const entry of entries) {
    const [, id, port = ""] = /^(vpce-[a-z0-9-]{1,64})=([1-9]\d*)$/.exec(entry) ?? [];
    if (id === undefined || Number(port) > 65_535) {
      throw new FlagError(`--vpc-endpoint is ID=PORT, as in vpce-1a2b3c4d=8100, not "${entry}"`);
    }
    if (portById.has(id) || [...portById.values()].includes(port)) {
      throw new FlagError(`--vpc-endpoint ${entry} repeats an id or a port`);
    }
    portById.set(id, port);
  }
  return portById;
}
