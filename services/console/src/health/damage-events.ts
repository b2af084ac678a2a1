// Turns the damaged and lost replicas in successive statuses into events for the console's timeline. Each finding
// yields one event when it is first seen, and one when its replica has been removed.
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { groupText } from "@azimuth/operator/scrub/scrub-report.ts";

type DamageEvent = readonly [at: number, sentence: string, tone: "good" | "bad"];

export class DamageEvents {
  /** The events that each node's last status has yielded. */
  readonly #seenByNode = new Map<string, ReadonlySet<string>>();
  #lostCount = 0;

  eventsIn({ at, damage = [], lost = [] }: ClusterStatus): readonly DamageEvent[] {
    const events: DamageEvent[] = [];
    for (const [node, findings] of Map.groupBy(damage, (finding) => finding.node)) {
      const before = this.#seenByNode.get(node);
      const seen = new Set<string>();
      const once = (key: string, event: DamageEvent): void => {
        seen.add(key);
        if (before?.has(key) !== true) events.push(event);
      };
      for (const finding of findings) {
        const key = `${finding.group} ${finding.foundAt}`;
        once(key, [finding.foundAt, finding.sentence, "bad"]);
        const removal = `The damaged replica of ${groupText(finding)} on ${node} has been removed`;
        if (finding.isRemoved) once(`${key} removed`, [at, removal, "good"]);
      }
      this.#seenByNode.set(node, seen);
    }
    if (lost.length > this.#lostCount) {
      const which = lost.length === 1 ? "1 partition has" : `${lost.length} partitions have`;
      events.push([at, `${which} permanently lost a majority of replicas`, "bad"]);
    }
    this.#lostCount = lost.length;
    return events;
  }
}
