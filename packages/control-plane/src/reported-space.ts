// Remembers which nodes have free space, for the placement of new tables. Every replica of the control plane does so,
// because a drain changes its leader, and a new leader has no reports for half a second.
import type { NodeReport } from "@azimuth/cluster/control/node-report.ts";

/** It is "unknown" for a node that has not reported recently. */
export type Space = "enough" | "full" | "unknown";

export class ReportedSpace {
  readonly #validMs: number;
  readonly #latestByNode = new Map<number, { readonly space: Space; readonly at: number }>();

  constructor(validMs: number) {
    this.#validMs = validMs;
  }

  note({ node, lacksSpace }: NodeReport, now: number): void {
    this.#latestByNode.set(node, { space: lacksSpace === true ? "full" : "enough", at: now });
  }

  of(node: number, now: number): Space {
    const latest = this.#latestByNode.get(node);
    return latest !== undefined && now - latest.at < this.#validMs ? latest.space : "unknown";
  }
}
