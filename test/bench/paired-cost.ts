// Measures what a setting of a whole cluster costs (`npm run bench -- --encryption`). A cluster without it and one for
// each setting take short turns, so all are equally warm. The cost is the median ratio of their CPU time per operation.
// Equal clusters differ by several per cent for as long as they run, by how V8 has compiled them. Only new starts even
// that out.
import type { LoadResult } from "./load-generator.ts";
import type { OperationName } from "./operations.ts";
import { cpuMicrosecondsOfThreads } from "./processes.ts";
import { medianInterval } from "./record-cost.ts";
import { median } from "./report.ts";
import type { System } from "./systems.ts";

export interface PairedCostOptions {
  /** The first is without any setting. */
  readonly systems: readonly (System & { readonly label: string })[];
  readonly pairs: number;
  /** One turn. */
  load(system: System, operation: OperationName): Promise<LoadResult>;
}

export interface PairedCost {
  /** The setting and the operation. */
  readonly what: string;
  /** CPU µs per operation without the setting. */
  readonly without: number;
  /** Of each pair of turns. */
  readonly ratios: readonly number[];
  /** The ratio with the work after the turns, such as RocksDB's compactions. */
  readonly overall: number;
}

/** One for each setting. */
export async function pairedCost(
  { systems, pairs, load }: PairedCostOptions, operation: OperationName,
): Promise<readonly PairedCost[]> {
  const sides = systems.map((system) => {
    const used = (): number => cpuMicrosecondsOfThreads(system.processes.map(({ pid }) => pid));
    return { system, used, usedAtFirst: used(), operations: 0, turns: [] as number[] };
  });
  for (let pair = 0; pair < pairs; pair++) {
    for (const side of pair % 2 === 0 ? sides : sides.toReversed()) {
      const before = side.used();
      const { operations } = await load(side.system, operation);
      side.turns.push((side.used() - before) / operations);
      side.operations += operations;
    }
  }
  const off = sides[0]!;
  const overall = ({ used, usedAtFirst, operations }: typeof off): number => (used() - usedAtFirst) / operations;
  return sides.slice(1).map((on) => ({
    what: `${on.system.label}, ${operation}`,
    without: median(off.turns),
    ratios: on.turns.map((cost, pair) => cost / off.turns[pair]!),
    overall: overall(on) / overall(off),
  }));
}

export function lineOfStart({ what, without, ratios, overall }: PairedCost): string {
  return `${what}: ${without.toFixed(0)} µs of CPU without; it adds ${added(median(ratios))} in the median turn ` +
    `(95% between ${medianInterval(ratios).map(added).join(" and ")}), over the whole time ${added(overall)}`;
}

/**
 * A line for each setting and operation, by the ratios over the whole time. Their mean counts a long compaction that
 * only some starts meet, which their median would leave out. There have to be two starts at least.
 */
export function linesOfStarts(costs: readonly PairedCost[]): readonly string[] {
  return Array.from(Map.groupBy(costs, ({ what }) => what), ([what, starts]) => {
    const ratios = starts.map(({ overall }) => overall);
    const { mean, reach } = meanInterval(ratios);
    return `${what}, ${starts.length} starts: ${median(starts.map(({ without }) => without)).toFixed(0)} µs of CPU without; ` +
      `it adds ${added(mean)} in the mean (95% between ${added(mean - reach)} and ${added(mean + reach)}), ` +
      `in single starts from ${added(Math.min(...ratios))} to ${added(Math.max(...ratios))}`;
  });
}

/** Student's t for 95%, by the degrees of freedom from one on. */
const studentsT = [12.71, 4.3, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26, 2.23];

function meanInterval(values: readonly number[]): { readonly mean: number; readonly reach: number } {
  const freedom = values.length - 1;
  const mean = values.reduce((sum, value) => sum + value) / values.length;
  const variance = values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / freedom;
  // Beyond the table this is right to within half a per cent.
  const t = studentsT[freedom - 1] ?? 1.96 + 2.6 / freedom;
  return { mean, reach: t * Math.sqrt(variance / values.length) };
}

function added(ratio: number): string {
  return `${(100 * (ratio - 1)).toFixed(1)}%`;
}
