// Finds the limits of capacity that a simulated load exceeded while they were not enforced. Routers count that for
// tables and indexes, and replicas for partitions. A count ends with its process, so they are read throughout the run.
import { excessOfPartition, exceededLimitMessage, type ExceededLimit } from "@azimuth/operator/capacity-messages.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";

export class ExceededLimits {
  /** A sentence for each limit. It has no count, so that a report can list it once for all runs. */
  readonly sentences = new Set<string>();
  readonly #cluster: SimulatedCluster;
  /** The counts from before the load, for each router and each replica's meter. */
  readonly #initialBySource = new Map<object, Map<string, number>>();
  readonly #tableByGroup = new Map<number, string>();

  /** Create it just before the load begins. */
  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
    this.#visit((source, sentence, count) => {
      const counts = this.#initialBySource.get(source) ?? new Map<string, number>();
      this.#initialBySource.set(source, counts.set(sentence, count));
    });
  }

  read(): void {
    this.#visit((source, sentence, count) => {
      if (count > (this.#initialBySource.get(source)?.get(sentence) ?? 0)) this.sentences.add(sentence);
    });
  }

  #visit(visit: (source: object, sentence: string, count: number) => void): void {
    const { world, settings, load } = this.#cluster;
    if (load === undefined || settings.capacity === "enforce") return;
    const note = (source: object, limit: ExceededLimit, count: number): void =>
      visit(source, exceededLimitMessage(limit, '"cluster: { capacity: enforce }"'), count);
    for (const { life } of world.routers.values()) {
      for (const { table, index, sinceStart } of life?.router.usage() ?? []) {
        for (const [reason, count] of Object.entries(sinceStart.over))
          note(life as object, { table, index, reason }, count);
      }
    }
    for (const { life } of world.nodes.values()) {
      life?.node.visitReplicas(({ group }, partition) => {
        const metered = partition?.metered;
        if (metered === undefined || metered.readsOver + metered.writesOver === 0) return;
        // A node's whole status is expensive.
        const name =
          this.#tableByGroup.get(group) ?? life.node.status().groups.find((each) => each.group === group)?.table;
        if (name === undefined) return;
        this.#tableByGroup.set(group, name);
        for (const { count, ...limit } of excessOfPartition(name, metered)) note(metered, limit, count);
      });
    }
  }
}
