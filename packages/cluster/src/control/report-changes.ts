// Delta encoding of a node's reports. Most replicas are idle and unchanged after half a second, so a delta report lists
// only those that differ from the last full report, and names that report. A lost report is harmless: each delta is
// based on a full report, and a receiver that lacks it requests a new one.
import type { GroupReport, NodeReport } from "./node-report.ts";

/** The topic of the notice that asks a node for a full report. */
export const reportAllTopic = "report-all";

/** The number of delta reports between two full ones, so that a single change is not repeated forever. */
const changesMax = 20;
/** The share of changed replicas above which a full report is sent. */
const changedShareMax = 0.25;

/** Turns full reports into delta reports, on the sender. */
export class ReportDeltaEncoder {
  #whole: NodeReport | undefined;
  #groupsById = new Map<number, GroupReport>();
  #deltaCount = 0;

  /** Makes the next report a full one. */
  forget(): void {
    this.#whole = undefined;
  }

  /** Returns the report to send in place of this full report. */
  thin(report: NodeReport): NodeReport {
    const changed = this.#changesIn(report);
    if (this.#whole === undefined || changed === undefined) {
      this.#whole = report;
      this.#groupsById = new Map(report.groups.map((group) => [group.group, group]));
      this.#deltaCount = 0;
      return report;
    }
    this.#deltaCount++;
    return { ...report, groups: changed, since: this.#whole.sequence };
  }

  /** Returns the changed replicas, or undefined if a full report is required or preferable. */
  #changesIn({ groups, incarnation }: NodeReport): readonly GroupReport[] | undefined {
    const isOther = incarnation !== this.#whole?.incarnation || groups.length !== this.#groupsById.size;
    if (isOther || this.#deltaCount >= changesMax) return undefined;
    const changed: GroupReport[] = [];
    for (const group of groups) {
      const before = this.#groupsById.get(group.group);
      if (before === undefined) return undefined;
      if (!isSame(before, group)) changed.push(group);
    }
    return changed.length > groups.length * changedShareMax ? undefined : changed;
  }
}

/** Turns delta reports back into full reports, on a receiver. */
export class ReportDeltaDecoder {
  /** The last full report of each node. */
  readonly #wholeByNode = new Map<number, NodeReport>();

  /** Returns the full report, or undefined if the report on which the delta is based never arrived. */
  complete(report: NodeReport): NodeReport | undefined {
    const { since, ...rest } = report;
    const whole = this.#wholeByNode.get(report.node);
    if (since === undefined) {
      const isOld = whole?.session === report.session && whole.sequence > report.sequence;
      if (!isOld) this.#wholeByNode.set(report.node, report);
      return report;
    }
    if (whole?.session !== report.session || whole.sequence !== since) return undefined;
    if (report.groups.length === 0) return { ...rest, groups: whole.groups };
    const changedById = new Map(report.groups.map((group) => [group.group, group]));
    return { ...rest, groups: whole.groups.map((group) => changedById.get(group.group) ?? group) };
  }
}

/** Compares plain values deeply: numbers, strings, and arrays and objects of them. */
function isSame(left: unknown, right: unknown): boolean {
  if (left === right) return true;
  if (typeof left !== "object" || typeof right !== "object" || left === null || right === null) return false;
  const [before, after] = [left as Record<string, unknown>, right as Record<string, unknown>];
  let keys = 0;
  for (const key in before) {
    if (!isSame(before[key], after[key])) return false;
    keys++;
  }
  for (const _ in after) keys--;
  return keys === 0;
}
