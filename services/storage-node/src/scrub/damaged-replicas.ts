// The replicas of this node that a checksum or a scrub has found damaged since it started. A repair can take less time
// than a status poll, so the list keeps the most recent ones after their removal.
import type { DamagedReplica } from "@azimuth/operator/scrub/scrub-report.ts";

interface Finding extends Omit<DamagedReplica, "isRemoved"> {
  /** False once a later finding has the same group. */
  isLatest: boolean;
}

const removedMax = 100;

export class DamagedReplicas {
  readonly #closedGroups: () => ReadonlySet<number>;
  #findings: Finding[] = [];
  count = 0;

  constructor(closedGroups: () => ReadonlySet<number>) {
    this.#closedGroups = closedGroups;
  }

  add(finding: Omit<DamagedReplica, "isRemoved">): void {
    for (const earlier of this.#findings) if (earlier.group === finding.group) earlier.isLatest = false;
    this.#findings.push({ ...finding, isLatest: true });
    this.count++;
  }

  /** Returns the findings, the oldest first, and forgets all but the most recently removed ones. */
  list(): readonly DamagedReplica[] {
    if (this.#findings.length === 0) return [];
    const closed = this.#closedGroups();
    const isRemoved = ({ group, isLatest }: Finding): boolean => !isLatest || !closed.has(group);
    const forgotten = new Set(this.#findings.filter(isRemoved).slice(0, -removedMax));
    this.#findings = this.#findings.filter((finding) => !forgotten.has(finding));
    return this.#findings.map((finding) => {
      const { group, table, reason, foundAt } = finding;
      return { group, table, reason, foundAt, isRemoved: isRemoved(finding) };
    });
  }
}
