// The events of a cluster: elections, catch-ups, splits, moves of replicas, and changes of nodes and tables. The
// component that acts records the event with its cause. Events are plain data that can be written as JSON.
import type { PartitionHeat } from "@azimuth/capacity/partition-meter.ts";
import type { SplitBlocker } from "@azimuth/placement/boundary.ts";
import type { CatchUp, Degradation, Election } from "@azimuth/replication/host-api.ts";

export type ClusterEvent = EventFacts & {
  /** The time in milliseconds since 1970, by the clock of the machine that recorded the event. */
  readonly at: number;
  /** The event and its cause, without a full stop. */
  readonly sentence: string;
  /** The region, in a cluster that has several. */
  readonly region?: string;
};

/** What happened. Nodes are given by name. */
export type EventFacts =
  | (OfPartition &
      Omit<Election, "previous"> & {
        readonly kind: "election";
        readonly node: string;
        readonly previous: string | null;
      } &
      /** The nodes whose votes the winner had counted when it won. A node of an earlier version reports none. */
      { readonly voters?: readonly string[] })
  | (OfPartition & CatchUp & { readonly kind: "catch-up"; readonly node: string })
  | (OfPartition & SplitCause & Split)
  | (OfPartition & { readonly kind: "no-split"; readonly cause: SplitBlocker })
  | (OfPartition & Move)
  | { readonly kind: "node"; readonly cause: NodeChange; readonly node: string; readonly zone: string }
  | (Degradation & { readonly kind: "health"; readonly node: string })
  | { readonly kind: "health"; readonly cause: "recovered" | "unstable" | "stable"; readonly node: string }
  | ({ readonly kind: "link"; readonly node: string; readonly peer: string } & (
      | { readonly cause: "relayed"; readonly via: string }
      | { readonly cause: "direct" }
    ))
  | { readonly kind: "table"; readonly cause: "created" | "deleted"; readonly table: string }
  /** Events are missing. `node` is null for those of the control plane. */
  | { readonly kind: "gap"; readonly cause: "discarded"; readonly node: string | null; readonly count: number }
  | { readonly kind: "gap"; readonly cause: "restart"; readonly node: string };

export interface OfPartition {
  /** The partition's number; 0 is the control plane. */
  readonly partition: number;
  /** The table, or "table/index". It is null for the control plane and for a deleted table. */
  readonly table: string | null;
}

export interface Split {
  readonly kind: "split";
  readonly child: number;
  /** The boundary at which the second half begins. */
  readonly token: string;
  /** That boundary as key values, if it lies within a partition key. */
  readonly keyRange?: string | undefined;
}

/** A change of a partition's replicas. `from` is null if one was only added, and `to` if one was only removed. */
export interface Move {
  readonly kind: "move";
  readonly cause: MoveCause;
  readonly from: string | null;
  readonly to: string | null;
}

/** The cause of a split, with the limit that applied to the partition. A node of an older version reports none. */
export type SplitCause =
  | { readonly cause: "size"; readonly bytes: number; readonly limitBytes: number }
  | ({ readonly cause: "throughput" } & PartitionHeat)
  | { readonly cause: "capacity" | "operator" | "unknown" };

export type MoveCause = "node-lost" | "damaged" | "drain" | "too-few" | "zones" | "balance" | "unknown";

export type NodeChange = "joined" | "replaced" | "down" | "up" | "draining" | "drained" | "undrained" | "removed";

/** An event with its position in a sequence, from 1 and without holes. */
export interface NumberedEvent {
  readonly number: number;
  readonly event: ClusterEvent;
}

/** A position in a sequence of events. */
export interface EventCursor {
  /** The sequence: one run of a node's process, or for the control plane the cluster's id. */
  readonly id: string;
  readonly after: number;
}

/** A value for each of the two sequences that a node holds: its own events, and those of the control plane. */
export interface BySequence<Value> {
  readonly own: Value;
  readonly control: Value;
}

/** The response of a node's GET /events. */
export type EventPage = BySequence<{ readonly id: string; readonly events: readonly NumberedEvent[] }>;
