// What storage nodes report about scrubs and damaged replicas: the contract between a node's admin routes and the
// command line and the console. A scrub compares the replicas of one Raft group by their digests at one log index.

/** The body of POST /scrub. A caller repeats it, with the groups that have no final result yet. */
export interface ScrubRequest {
  /** Identifies the caller, so that it gets only the results of scrubs that it started. */
  readonly id: string;
  /** The region of the groups, for the console's route; the first if absent. */
  readonly region?: string | undefined;
  readonly groups: readonly number[];
  /** The node whose replica is taken to be correct where the replicas cannot decide that. */
  readonly trust?: string | undefined;
}

export type ScrubOutcome =
  | { readonly outcome: "running" }
  /** `bytes` is the size of one replica's keys and values. */
  | { readonly outcome: "equal"; readonly index: number; readonly bytes: number }
  /** The replica on `node` is damaged, and is being replaced. */
  | { readonly outcome: "damaged"; readonly index: number; readonly node: string }
  /** The replicas differ, and none can be shown to be the damaged one. `sides` lists the nodes that agree. */
  | { readonly outcome: "undecided"; readonly index: number; readonly sides: readonly (readonly string[])[] }
  /** Nothing was compared. `reason` is a clause without a capital or a full stop. */
  | { readonly outcome: "incomplete"; readonly reason: string };

export type ScrubResult = ScrubOutcome & { readonly group: number };

/** A replica that a checksum or a scrub has found damaged since its node started. */
export interface DamagedReplica {
  readonly group: number;
  readonly table: string | null;
  /** A clause without a capital or a full stop. */
  readonly reason: string;
  /** In milliseconds since 1970. */
  readonly foundAt: number;
  /** Whether the group has dropped the replica. Until then it is closed: it neither serves nor votes. */
  readonly isRemoved: boolean;
}

/** A group whose last scrub was undecided. */
export interface DisputedGroup {
  readonly group: number;
  readonly sides: readonly (readonly string[])[];
}

/** The member `scrub` of a node's GET /status. The counts are totals since the node started. */
export interface ScrubStatus {
  /** The comparisons that this node has completed as a leader. */
  readonly comparisons: number;
  readonly bytesRead: number;
  readonly damagedCount: number;
  /** All closed replicas, and the most recently removed ones. */
  readonly damaged: readonly DamagedReplica[];
  readonly disputed: readonly DisputedGroup[];
}

/** The body of a node's GET /placement: where its cluster map has the replicas. */
export interface Placement {
  readonly nodes: readonly {
    readonly number: number;
    readonly name: string;
    /** The id of the data directory that has this number. */
    readonly incarnation: string;
    /** Whether the node has joined again with another data directory. */
    readonly isRetired: boolean;
  }[];
  readonly groups: readonly {
    readonly group: number;
    readonly table: string | null;
    readonly voters: readonly number[];
  }[];
}

export interface GroupName {
  readonly group: number;
  readonly table: string | null;
  /** Absent in a cluster of one region. */
  readonly region?: string | undefined;
}

/** Returns a group's name in a sentence, such as "partition 3 of Orders". */
export function groupText({ group, table, region }: GroupName): string {
  const name = group === 0 ? "the control plane" : `partition ${group}${table === null ? "" : ` of ${table}`}`;
  return region === undefined ? name : `${name} in ${region}`;
}

/** Returns a phrase such as "node-1 and node-2 against node-3". */
export function sidesText(sides: DisputedGroup["sides"]): string {
  return sides.map((names) => names.join(" and ")).join(" against ");
}
