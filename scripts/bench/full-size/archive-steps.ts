// The steps that use the table's archive: a backup, an export and a restore. To save disk space, the first two share
// one archived snapshot, the export is deleted once it is verified, and the restored table replaces its source.
import assert from "node:assert/strict";
import { backUp, deleteExports, enableRecovery, exportToBucket, verifyExport } from "./archives.ts";
import { largeItemVerifier } from "./items.ts";
import { megabyte } from "./options.ts";
import { nodeBytes } from "./resources.ts";
import { until, type Step } from "./step.ts";
import { hasIndex, verifyIndex, verifyTable } from "./table-steps.ts";
import { createTable, deleteTable, largeTable, untilActive } from "./tables.ts";

const restoredTable = "Restored";
/** The restore begins when the nodes hold no more than their logs, or when this time has passed. */
const reclaimMsMax = 120_000;
const logsBytes = 1024 * megabyte;

export const backup: Step = {
  space: 1.1,
  async perform(run) {
    const arn = await backUp(run, largeTable(run));
    run.state.backup = { arn, versions: [...run.state.versions] };
  },
};

export const exportTable: Step = {
  space: 1.1,
  async prepare(run) {
    await deleteExports(run);
    // The export's time must not include the archiving of the table.
    if (run.state.backup?.arn.includes(`/${largeTable(run)}/`) !== true) await backup.perform(run);
    await enableRecovery(run, largeTable(run));
  },
  perform: (run) => exportToBucket(run, largeTable(run)),
  verify: (run) => verifyExport(run, largeItemVerifier(run.state.versions, "table")),
};

export const restore: Step = {
  space: 3.3,
  async prepare(run) {
    assert.ok(run.state.backup !== undefined, "there is no backup; the step backup makes one");
    await deleteExports(run);
    await createTable(run, "Probe");
    await run.probe.moveTo("Probe");
    const table = run.state.table ?? restoredTable;
    const began = performance.now();
    await deleteTable(run, table);
    run.state.table = undefined;
    await until(run, async () => nodeBytes(run.cluster) < logsBytes || performance.now() - began > reclaimMsMax);
    run.notes.push(
      `the source was deleted first, and the nodes held ${Math.round(nodeBytes(run.cluster) / megabyte)} ` +
        `MB after ${Math.round((performance.now() - began) / 1000)} s`,
    );
  },
  async perform(run) {
    const { arn, versions } = run.state.backup!;
    await run.cluster.client.restoreTableFromBackup({ BackupArn: arn, TargetTableName: restoredTable });
    await untilActive(run, restoredTable);
    run.state.table = restoredTable;
    run.state.versions = [...versions];
  },
  async verify(run) {
    await verifyTable(run);
    if (await hasIndex(run)) await verifyIndex(run);
  },
};
