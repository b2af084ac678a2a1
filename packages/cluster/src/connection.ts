// A process's connection to its cluster: it follows the cluster map, finds nodes at their addresses, and reaches the
// control plane. Routers, storage nodes and the simulator's operator are built on it. All other messages, such as
// requests, are passed to the process itself.
//
// The order matters when a peer is gone: its address is corrected first, then its requests end, then the process is
// told.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { Member } from "@azimuth/foundation/members.ts";
import { MalformedBody } from "@azimuth/rpc/body-codec.ts";
import type { Requester } from "@azimuth/rpc/requests.ts";
import type { Transport, TransportHandlers } from "@azimuth/rpc/transport.ts";
import { createControlClient, type ControlClient } from "./control/control-client.ts";
import type { MapFollower } from "./map/map-follower.ts";
import { createMapSync, type SyncMap } from "./map/map-sync.ts";
import { createMapWatchClient, type MapWatchClient } from "./map/map-watch-client.ts";
import type { NodeNames } from "./map/node-names.ts";
import { Routes } from "./map/routes.ts";
import { expectMapDelta, mapTopic } from "./map/watch.ts";

export interface ConnectionDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly transport: Transport;
  /** Sends by this transport. */
  readonly requester: Requester;
  /** The process's copy of the map, kept fresh from here. */
  readonly follower: MapFollower;
  /** Nodes whose addresses the command line gives. */
  readonly members: readonly Member[];
  readonly names: Pick<NodeNames, "nameOf" | "controlNames" | "watchCandidates">;
  /** Names of all nodes that do not answer at present, for the reason of a failure. */
  outOfReach?(): readonly string[];
}

export class ClusterConnection {
  readonly controlClient: ControlClient;
  readonly syncMap: SyncMap;
  readonly #deps: ConnectionDeps;
  readonly #watch: MapWatchClient;

  constructor(deps: ConnectionDeps) {
    const { clock, log, requester, follower, names, outOfReach } = deps;
    this.#deps = deps;
    this.controlClient = createControlClient({
      clock, requester, candidates: names.controlNames, nameOfNode: names.nameOf, ...(outOfReach && { outOfReach }),
    });
    this.#watch = createMapWatchClient({ clock, log, requester, follower, candidates: names.watchCandidates });
    const refreshMap = (done: () => void): void => this.refreshMap(done);
    this.syncMap = createMapSync({ clock, follower, controlClient: this.controlClient, refreshMap });
  }

  /** `others` gets every message but answers and changes of the map. */
  start(others: Partial<TransportHandlers>): void {
    const { transport, requester, follower, members } = this.#deps;
    const routes = new Routes(transport, members);
    transport.start({
      message: (from, message) => {
        if (message.kind === "response") requester.handleResponse(from, message);
        else if (message.kind === "notice" && message.topic === mapTopic) this.#followNotice(message.body);
        else others.message?.(from, message);
      },
      peerUp: (peer) => others.peerUp?.(peer),
      peerDown: (peer) => {
        routes.peerDown(peer);
        requester.handlePeerDown(peer);
        this.#watch.peerDown(peer);
        others.peerDown?.(peer);
      },
    });
    follower.onChange(() => routes.follow(follower.nodes()));
    routes.follow(follower.nodes());
    this.#watch.start();
  }

  /** Asks at once for what is new in the map; `done` runs when the answer has come or no process answered. */
  refreshMap(done: () => void): void {
    this.#watch.refresh(done);
  }

  /** Follows the map no more. The transport and the requester stay open: the process closes them. */
  stop(): void {
    this.#watch.stop();
  }

  #followNotice(body: Uint8Array): void {
    try {
      expectMapDelta(body);
    } catch (error) {
      if (!(error instanceof MalformedBody)) throw error;
      this.#deps.log.warn("a notice cannot be read", { topic: mapTopic, reason: error.message });
      return;
    }
    this.#watch.handleNotice(body);
  }
}
