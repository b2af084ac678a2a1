// Mutations of eventually consistent global tables: versions, the outbox, copies and tombstones. See mutations.ts.
import type { Mutation } from "../mutation.ts";

const partition = "packages/partition/src/global";
const eventual = "packages/global-tables/src/eventual";
const inPartition = { scenario: "mrec", judgedBy: "packages/partition/test/global-tables.test.ts" };
const betweenRegions = { scenario: "mrec", judgedBy: "test/simulation/eventual-replication.test.ts" };

export const mutationsOfEventualTables: readonly Mutation[] = [
  {
    ...inPartition,
    name: "MREC: let the last arrival win",
    file: `${partition}/global-writes.ts`,
    from: "  if (found !== null) return compareVersions(version, found) > 0;",
    to: "  if (found !== null) return compareVersions(version, found) !== 0;",
  },
  {
    ...inPartition,
    name: "MREC: take a version from the clock alone",
    file: `${partition}/item-versions.ts`,
    from: "(replaced?.time ?? 0) + 1, global.closed + 1);",
    to: "global.closed + 1);",
  },
  {
    ...inPartition,
    name: "MREC: trim the outbox when one region has a change",
    file: `${partition}/global-state.ts`,
    from: "Math.min(state.queued, ...state.destinations.map(({ sent }) => sent))",
    to: "Math.max(state.trimmed, ...state.destinations.map(({ sent }) => sent))",
  },
  {
    ...inPartition,
    name: "MREC: copy items without tombstones",
    file: `${partition}/global-reads.ts`,
    from: "({ key, item: value })), ...deleted]",
    to: "({ key, item: value }))]",
  },
  {
    ...inPartition,
    name: "MREC: accept a late duplicate of a purged item",
    file: `${partition}/global-writes.ts`,
    from: "  return purged === 0 || version.time > purged;",
    to: "  return true;",
  },
  {
    ...betweenRegions,
    name: "MREC: replicate nothing from the new half of a split",
    file: `${partition}/apply-global-work.ts`,
    from: "value: encodeGlobalState(childState(global)) });",
    to: "value: encodeGlobalState({ ...childState(global), destinations: [], mapRevision: Infinity }) });",
  },
  {
    ...betweenRegions,
    name: "MREC: purge tombstones before older writes have arrived",
    file: `${eventual}/tombstone-purge.ts`,
    from: "    if (hasArrived || query.closeAt === undefined) {",
    to: "    if (true) {",
  },
  {
    ...betweenRegions,
    name: "MREC: count a change as sent that met a lock",
    file: `${eventual}/receiver.ts`,
    from: `    if (state === "locked") continue;`,
    to: `    if (state === "locked") return true;`,
  },
];
