// Assembles the router's view of the cluster: its copy of the cluster map, the health of the nodes, and the clients of
// the control plane and of the partitions.
import type { Lifecycle } from "@azimuth/aws-protocol/lifecycle.ts";
import type { ActiveFaults } from "@azimuth/faults/active-faults.ts";
import { isMasking, isShifted } from "@azimuth/faults/masking.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Member } from "@azimuth/foundation/members.ts";
import { ClusterConnection } from "@azimuth/cluster/connection.ts";
import { createDispatcher } from "@azimuth/cluster/delivery/dispatch.ts";
import { controlGroup } from "@azimuth/cluster/map/cluster-map.ts";
import { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { createNodeNames, nodesKnownTo } from "@azimuth/cluster/map/node-names.ts";
import { RelayingTransport } from "@azimuth/cluster/relay/relaying-transport.ts";
import type { Avoidance } from "@azimuth/operator/router-choice.ts";
import { nodeOfReplica } from "@azimuth/replication/host-api.ts";
import { createRequester } from "@azimuth/rpc/requests.ts";
import type { Transport } from "@azimuth/rpc/transport.ts";
import { NodeRanks } from "./gray-failures/node-ranks.ts";
import { createReachability, type KnownNode, type ReachabilityDeps } from "./reachability.ts";
import { RouterReadiness } from "./readiness.ts";
import { SlowZone } from "./gray-failures/slow-zone.ts";
import { createTableCatalog } from "@azimuth/cluster/client/table-catalog.ts";

interface ClusterClientDeps extends Pick<ReachabilityDeps, "clock" | "random" | "expired"> {
  readonly log: Logger;
  readonly transport: Transport;
  readonly faults?: ActiveFaults;
}

interface ClusterClientConfig {
  readonly zone: string;
  readonly members: readonly Member[];
  readonly noTableWait?: boolean | undefined;
  readonly electionTimeoutMs?: number | undefined;
  readonly maskGrayFailures?: boolean | undefined;
}

/** How long requests wait for a table that is being created or deleted. A healthy cluster needs less. */
const defaultTableWaitMs = 1000;

export function connectToCluster(deps: ClusterClientDeps, config: ClusterClientConfig) {
  const { clock, random, log, expired } = deps;
  const follower = new MapFollower();
  const knownNodes = (): Iterable<KnownNode> => nodesKnownTo(follower, config.members);
  const relayDeps = { clock, log, nodes: knownNodes, isPaused: () => !isMasking(deps, config) };
  const relays = config.maskGrayFailures === false ? undefined : new RelayingTransport(deps.transport, relayDeps);
  const transport = relays ?? deps.transport;
  const ranks = new NodeRanks((name) => relays?.suspect(name));
  const slowZone = new SlowZone(clock, config.zone);
  const reachability = createReachability({
    clock,
    random: random.split("reachability"),
    expired,
    requester: createRequester({ transport, clock, random: random.split("requests") }),
    nodes: () => nodesToPing(follower, config.members),
    ranks,
    pinged() {
      readiness.observe();
      slowZone.observe(Array.from(knownNodes(), (node) => ranks.pingedNode(node)));
    },
  });
  const canServe = (): boolean => follower.map().credentials.length > 0 && reachability.reachesMajority();
  const readiness: RouterReadiness = new RouterReadiness({
    clock,
    log,
    members: config.members,
    canServe,
    responding: reachability.responding,
  });
  const { requester, isSilent } = reachability;
  const outOfReach = (): readonly string[] =>
    Array.from(knownNodes(), ({ name }) => name).filter((name) => isSilent(name));
  const names = createNodeNames({ members: config.members, follower, withLearners: false, isSilent });
  const connection = new ClusterConnection({
    clock,
    log,
    transport,
    requester,
    follower,
    members: config.members,
    names,
    outOfReach,
  });
  const { controlClient, syncMap } = connection;
  const refreshMap = (done: () => void): void => connection.refreshMap(done);
  const tableWaitMs = config.noTableWait === true ? 0 : defaultTableWaitMs;
  const catalog = createTableCatalog({ clock, follower, controlClient, refreshMap, tableWaitMs });
  const dispatcher = createDispatcher({
    clock,
    random: random.split("dispatch"),
    requester,
    follower,
    zone: config.zone,
    isSilent,
    outOfReach,
    refreshMap,
    electionTimeoutMs: config.electionTimeoutMs,
    // A shift must not send reads to a worse node, so the ranks count during one even without masking.
    rankOf: (name) => (ranks.hasShiftedNode || isMasking(deps, config) ? ranks.rankOf(name) : undefined),
    // A shifted router that still gets requests has no shorter path than that within its zone.
    isShifted: (name) => ranks.isShifted(name) && !isShifted(deps),
  });
  const services: readonly Lifecycle[] = [
    { stop: () => requester.close() },
    { start: () => connection.start({ peerUp: (peer) => reachability.peerUp(peer) }), stop: () => connection.stop() },
    reachability,
  ];
  const cluster = { follower, controlClient, refreshMap, syncMap, catalog, dispatcher, tableWaitMs };
  const reached = (): readonly string[] => reachability.responding().filter((name) => !isSilent(name));
  const avoidance = (): Avoidance | undefined => {
    if (isShifted(deps)) return "shifted";
    return slowZone.isSlow && isMasking(deps, config) ? "slow-zone" : undefined;
  };
  return { cluster, canServe, avoidance, reached, readiness, requester, transport, services };
}

/**
 * Returns the nodes whose responses decide the router's health. The first maps of a new cluster list only the nodes
 * that have registered. Until those include the control plane's, the other members count too; otherwise one zone would
 * be a majority, and the next registration would make the router unhealthy until it had pinged that node.
 */
function nodesToPing(follower: MapFollower, members: readonly Member[]): readonly KnownNode[] {
  const known = nodesKnownTo(follower, members);
  const voters = follower.group(controlGroup)?.voters ?? [];
  if (voters.every((replica) => follower.node(nodeOfReplica(replica)) !== undefined)) return known;
  return [...known, ...members.filter((member) => !known.some(({ name }) => name === member.name))];
}
