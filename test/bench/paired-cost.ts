// Measures what a setting of a whole cluster costs (`npm run bench -- --encryption`). A cluster without it and one for
// each setting take short turns, so all are equally warm. The cost is the median ratio of their CPU time per operation.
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

/** A line for each setting. Its last figure also has the work after a turn, such as RocksDB's compactions. */
export async function pairedCost({ systems, pairs, load }: PairedCostOptions, operation: OperationName): Promise<string[]> {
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
  const added = (ratio: number): string => `${(100 * (ratio - 1)).toFixed(1)}%`;
  return sides.slice(1).map((on) => {
    const ratios = on.turns.map((cost, pair) => cost / off.turns[pair]!);
    return `${on.system.label}, ${operation}: ${median(off.turns).toFixed(0)} µs without; it adds ${added(median(ratios))} ` +
      `(95% between ${medianInterval(ratios).map(added).join(" and ")}), over the whole time ${added(overall(on) / overall(off))}`;
  });
}
