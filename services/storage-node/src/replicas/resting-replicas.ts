// Tracks the replicas that rest: nothing has happened to them since their last status report, and they have no
// background work. The node neither polls such a replica nor builds its report again.
//
// Invariant: after `review`, a kept report equals the one that would be built now. A rest therefore ends with anything
// that a report or a poll depends on: the Raft group, the table's definition, the traffic, or the window of its heat.
import type { GroupReport } from "@azimuth/cluster/control/node-report.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Partition } from "@azimuth/partition/partition.ts";
import type { NodeReplicationHost } from "@azimuth/replication/replication-host.ts";

export interface RestingDeps {
  readonly clock: Pick<Clock, "now">;
  readonly host: Pick<NodeReplicationHost, "watchQuiet">;
  readonly follower: { readonly revision: number; tableOwning(id: number): TableDefinition | undefined };
}

interface Rest {
  readonly partition: Partition;
  readonly report: GroupReport;
  readonly tableId: number;
  readonly table: TableDefinition | undefined;
  readonly traffic: number;
  readonly until: number;
  readonly isStillQuiet: () => boolean;
}

export class RestingReplicas {
  readonly #deps: RestingDeps;
  readonly #restByGroup = new Map<number, Rest>();
  #reviewedRevision = 0;

  constructor(deps: RestingDeps) {
    this.#deps = deps;
  }

  /** Lets a replica rest if it can. `report` must have just been built. */
  maybeBegin(partition: Partition, report: GroupReport): void {
    const { clock, host, follower } = this.#deps;
    const isStillQuiet = host.watchQuiet(report.group);
    if (isStillQuiet === undefined || report.splitAt !== undefined || report.splitBlocker !== undefined) return;
    const { restsUntil: until, descriptor: { tableId } } = partition;
    if (until <= clock.now()) return;
    const [table, traffic] = [follower.tableOwning(tableId), trafficOf(partition)];
    this.#restByGroup.set(report.group, { partition, report, tableId, table, traffic, until, isStillQuiet });
  }

  end(group: number): void {
    this.#restByGroup.delete(group);
  }

  /** Ends the rest of every replica that has changed. */
  review(): void {
    const { clock, follower } = this.#deps;
    const now = clock.now();
    const isSameMap = follower.revision === this.#reviewedRevision;
    this.#reviewedRevision = follower.revision;
    for (const rest of this.#restByGroup.values()) {
      const isUnchanged = now < rest.until && rest.isStillQuiet() && trafficOf(rest.partition) === rest.traffic
        && (isSameMap || follower.tableOwning(rest.tableId) === rest.table);
      if (!isUnchanged) this.end(rest.report.group);
    }
  }

  /** Returns the last report of a replica that rested at the last `review`. */
  reportOf(group: number): GroupReport | undefined {
    return this.#restByGroup.get(group)?.report;
  }
}

/** Returns a number that grows with every request. An eventually consistent read does not wake the Raft group. */
function trafficOf({ metered }: Partition): number {
  return metered.readUnits + metered.writeUnits + metered.readsOver + metered.writesOver + metered.refused;
}
