// Connects a node's readiness and its permission to stop, and serves both to its peers.
import type { NodeReport } from "@azimuth/cluster/control/node-report.ts";
import type { AskToStopCommand, ReleaseStopCommand } from "@azimuth/model/maintenance/stop-commands.ts";
import type { Readiness, StopPermission } from "@azimuth/operator/hosting/readiness.ts";
import { ownState, type PeerStateRequest, type PeerStateResponse } from "./peer-state.ts";
import { NodeReadiness, type ReadinessDeps } from "./readiness.ts";
import { RouterContacts } from "./router-contacts.ts";
import { StopCoordinator, type StopPermissionDeps } from "./stop-permission.ts";

export interface NodeProbes {
  /** Checks within two seconds whether the node is a member that has caught up. */
  readiness(done: (readiness: Readiness) => void): void;
  /** Decides within three seconds whether the node may stop now. After a grant, its peers wait for it to return. */
  prepareStop(done: (permission: StopPermission) => void): void;
  /** Forwards an operator's command on a permission to stop any processes. */
  askToStop(command: AskToStopCommand | ReleaseStopCommand, done: (permission: StopPermission) => void): void;
  /** Returns what the node's reports say for the sake of those permissions. */
  reported(): Pick<NodeReport, "routers" | "relayedRouters" | "isNew" | "isStopping">;
  /** Responds to a peer's request. */
  peerState(request: PeerStateRequest, done: (state: PeerStateResponse) => void): void;
  /** Records a router's ping. */
  notePing(router: string, path: { readonly isRelayed: boolean }): void;
  /** Records the end of a connection, or that a router hears no responses on it. */
  noteGone(peer: string): void;
}

export function createNodeProbes(deps: ReadinessDeps & Omit<StopPermissionDeps, "routers">): NodeProbes {
  const readiness = new NodeReadiness(deps);
  const routers = new RouterContacts(deps.clock);
  // A relayed ping must not let another node stop, because that node may be the relay.
  const relayed = new RouterContacts(deps.clock);
  const stop = new StopCoordinator({ ...deps, routers: () => routers.recent() });
  return {
    readiness: (done) => readiness.check(done),
    prepareStop: (done) => stop.request(done),
    notePing: (router, { isRelayed }) => (isRelayed ? relayed : routers).notePing(router),
    noteGone(peer) {
      routers.noteGone(peer);
      relayed.noteGone(peer);
    },
    askToStop: (command, done) => stop.forward(command, done),
    reported: () => ({
      routers: routers.recent(),
      ...(relayed.recent().length > 0 && { relayedRouters: relayed.recent() }),
      ...(routers.isNew && { isNew: true }),
      ...(stop.flag === "granted" && { isStopping: true }),
    }),
    peerState({ check }, done) {
      const respond = (): void =>
        done(
          ownState(deps.view, {
            stop: stop.flag,
            settled: readiness.settledGroups(),
            routers: routers.recent(),
            isNew: routers.isNew,
          }),
        );
      if (check) readiness.check(respond);
      else respond();
    },
  };
}
