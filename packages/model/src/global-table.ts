// The part of a table definition that makes the table a member of a global table. Each region stores its own copy, and
// the routers exchange the copies until they agree (packages/global-tables, membership).

export type Consistency = "EVENTUAL" | "STRONG";

export interface GlobalTable {
  /** The same in all regions. A table that becomes global for a second time gets a new id. */
  readonly id: string;
  /** The table's name. A witness's record has a hidden name of its own. */
  readonly name: string;
  readonly consistency: Consistency;
  /** The region that stores this copy. */
  readonly region: string;
  /** The replicas whose tables exist, this region's included, in the order of their regions' names. */
  readonly replicas: readonly GlobalMember[];
  readonly witnesses: readonly GlobalMember[];
}

/** A replica or a witness. Its status only moves forward: CREATING, ACTIVE, DELETING. */
export interface GlobalMember {
  readonly region: string;
  /** The same in all regions. A region that is removed and added again gets a new id. */
  readonly id: string;
  readonly status: "CREATING" | "ACTIVE" | "DELETING";
  /** The region that added the member. Absent for the table with which the global table began. */
  readonly source?: string;
}

/** The number of replicas and witnesses of a strongly consistent table. */
export const strongMembers = 3;

export function membersOf(global: Pick<GlobalTable, "replicas" | "witnesses">): readonly GlobalMember[] {
  return [...global.replicas, ...global.witnesses];
}

/** Returns the replica or witness in a region, by default in the region that stores this copy. */
export function memberIn(global: GlobalTable, region = global.region): GlobalMember | undefined {
  return membersOf(global).find((member) => member.region === region);
}

/** Returns the name of the system table that stands for a witness in its region. It has no items. */
export function witnessTableName(id: string): string {
  return `$witness-${id}`;
}
