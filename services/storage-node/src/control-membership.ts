// Creates, recovers and removes this node's replica of the control plane (Raft group 0), if it has one. The replica is
// recovered from the log, founded with the cluster, or later created and removed as the cluster map says, like every
// other replica.
import type { Logger } from "@azimuth/foundation/logger.ts";
import { controlGroup } from "@azimuth/cluster/map/cluster-map.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { mustDestroy, replicaOn } from "@azimuth/cluster/map/replica-fate.ts";
import { replicaIdOf } from "@azimuth/replication/host-api.ts";
import type { LogStore } from "@azimuth/storage/log-store.ts";
import type { Control } from "./control.ts";
import type { Identity } from "./identity.ts";

export interface ControlMembershipDeps {
  readonly log: Logger;
  readonly logStore: LogStore;
  readonly follower: MapFollower;
  /** Node numbers that group 0 starts on. */
  readonly founders: readonly number[];
  identity(): Identity;
  /** Makes the cluster map durable, before a replica is created or destroyed because of it. */
  flushMap(): void;
  /** Creates the control plane's state machine, which this file opens and destroys. */
  create(): Control;
  /** Records that this node now holds that replica of group 0. */
  joined(replica: number): void;
  /** Called when the replica has been removed. */
  left(): void;
}

export interface ControlMembership {
  /** Returns undefined while this node holds no replica of group 0. */
  current(): Control | undefined;
  /** Call at start and whenever the map changed. */
  follow(): void;
}

export function createControlMembership(deps: ControlMembershipDeps): ControlMembership {
  const { log, logStore, follower } = deps;
  let control: Control | undefined;
  let isLost = false;
  /** Whether a replica is being destroyed. Until its log is gone, it would be mistaken for one to open. */
  let isLeaving = false;

  const open = (): void => {
    const identity = deps.identity();
    const held = logStore.group(controlGroup)?.replica;
    const recovered = held !== undefined;
    const placed = follower.group(controlGroup);
    const assigned = placed === undefined ? undefined : replicaOn(placed, identity.number);
    const isFounder = Object.keys(identity.foundedWith).length > 0 && deps.founders.includes(identity.number);
    const founding = placed === undefined && isFounder;
    const isNew = assigned !== undefined && !logStore.wasRemoved(controlGroup, assigned);
    if (!recovered && !founding && !isNew) return;
    const replica = assigned ?? replicaIdOf(0, identity.number);
    if (!recovered && replica === identity.controlReplica) {
      // The replica has forgotten its votes and acknowledgements, so only one with another id may take its place.
      if (!isLost) log.error("the log has lost the control plane's replica: it stays closed until it is replaced");
      isLost = true;
      return;
    }
    // The process ended before recording this replica. Record it now, so that a later loss from the log is noticed.
    if (recovered && held > (identity.controlReplica ?? 0)) deps.joined(held);
    deps.flushMap();
    control = deps.create();
    control.open({ recovered, replica, founding }, () => deps.joined(replica));
  };

  return {
    current: () => control,
    follow() {
      if (isLeaving) return;
      const held = logStore.group(controlGroup);
      if (control === undefined) return open();
      if (held === undefined || !mustDestroy(follower, { group: controlGroup, replica: held.replica })) return;
      deps.flushMap();
      const leaving = control;
      control = undefined;
      isLeaving = true;
      log.info("the control plane's replica leaves this node");
      leaving.destroy(() => {
        isLeaving = false;
        deps.left();
      });
    },
  };
}
