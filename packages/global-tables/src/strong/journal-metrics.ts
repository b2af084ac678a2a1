// The Prometheus metrics of one journal, in the router that runs its region's voter.
import type { BoundCounter, Metrics } from "@azimuth/foundation/metrics.ts";

export interface JournalGauges {
  readonly isLeader: boolean;
  readonly unappliedEntries: number;
  readonly logBytes: number;
}

export class JournalMetrics {
  readonly conflicts: BoundCounter;
  readonly copies: BoundCounter;
  readonly takeovers: BoundCounter;
  readonly #labels: { readonly table: string };
  readonly #gauges;

  constructor(metrics: Metrics, table: string) {
    this.#labels = { table };
    const counter = (name: string, help: string) => metrics.counter(name, help, ["table"]).labels(this.#labels);
    const gauge = (name: string, help: string) => metrics.gauge(name, help, ["table"]);
    this.conflicts = counter("azimuth_journal_conflicts_total", "Writes that lost to a write in another region.");
    this.copies = counter("azimuth_journal_copies_total", "Times that this region caught up by copying the table.");
    this.takeovers = counter("azimuth_journal_takeovers_total", "Times that this router started its region's voter.");
    this.#gauges = {
      isLeader: gauge("azimuth_journal_leader", "1 if this region leads the table's journal."),
      unappliedEntries: gauge("azimuth_journal_unapplied_entries", "Committed entries that are not applied here."),
      logBytes: gauge("azimuth_journal_log_bytes", "The size of the journal's log in this region."),
    };
  }

  set(values: JournalGauges): void {
    for (const [name, gauge] of Object.entries(this.#gauges)) {
      gauge.labels(this.#labels).set(Number(values[name as keyof JournalGauges]));
    }
  }

  /** Removes the gauges, when the voter stops. */
  clear(): void {
    for (const gauge of Object.values(this.#gauges)) gauge.remove(this.#labels);
  }
}
