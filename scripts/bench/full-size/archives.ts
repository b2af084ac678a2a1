// Backs up a table, exports it to the cluster's bucket, and verifies the export.
import assert from "node:assert/strict";
import { createReadStream, readdirSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { bucket } from "./cluster.ts";
import type { Item, Verifier } from "./items.ts";
import { megabyte } from "./options.ts";
import { request, until, type ClusterRun } from "./step.ts";
import { describe } from "./tables.ts";

/** Enables point-in-time recovery, and returns the ARN of a new backup when that is available. */
export async function backUp(run: ClusterRun, TableName: string): Promise<string> {
  const { client } = run.cluster;
  await enableRecovery(run, TableName);
  const created = await request(run, () => client.createBackup({ TableName, BackupName: "full" }));
  const BackupArn = created.BackupDetails!.BackupArn!;
  await until(run, async () => {
    const { BackupDescription } = await request(run, () => client.describeBackup({ BackupArn }));
    return BackupDescription!.BackupDetails!.BackupStatus === "AVAILABLE";
  });
  return BackupArn;
}

export async function enableRecovery(run: ClusterRun, TableName: string): Promise<void> {
  const input = { TableName, PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true } };
  await request(run, () => run.cluster.client.updateContinuousBackups(input));
}

export async function exportToBucket(run: ClusterRun, table: string): Promise<void> {
  const { client } = run.cluster;
  const { TableArn } = await describe(run, table);
  const started = await request(run, () => client.exportTableToPointInTime({ TableArn, S3Bucket: bucket }));
  const { ExportArn } = started.ExportDescription!;
  await until(run, async () => {
    const found = (await request(run, () => client.describeExport({ ExportArn }))).ExportDescription!;
    assert.ok(found.ExportStatus !== "FAILED", `the export failed: ${found.FailureMessage}`);
    return found.ExportStatus === "COMPLETED";
  });
}

/** Verifies the export in the bucket, and then deletes it. */
export async function verifyExport(run: ClusterRun, verifier: Verifier): Promise<void> {
  const folder = exportsFolder(run);
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".gz"));
  await Promise.all(files.map((name) => readExported(run, join(folder, name), (item) => verifier.see(item))));
  await deleteExports(run);
  run.notes.push(`${files.length} files: ${verifier.finish()}`);
}

export async function deleteExports(run: ClusterRun): Promise<void> {
  await rm(exportsFolder(run), { recursive: true, force: true });
}

function exportsFolder({ cluster }: ClusterRun): string {
  return join(cluster.bucketFolder, "AWSDynamoDB");
}

/** Reads a file of compressed DynamoDB JSON. The binary attribute `body` stays in base64, as in encoded-bodies.ts. */
export function readExported({ signal }: ClusterRun, path: string, see: (item: Item) => void): Promise<void> {
  const parse = async (chunks: AsyncIterable<Buffer>): Promise<void> => {
    let rest = "";
    for await (const chunk of chunks) {
      const lines = (rest + chunk.toString("latin1")).split("\n");
      rest = lines.pop()!;
      for (const line of lines) {
        const { Item: item } = JSON.parse(line) as { readonly Item: { readonly body?: { readonly B: string } } };
        see({ ...item, ...(item.body && { body: { S: item.body.B } }) } as Item);
      }
    }
    assert.ok(rest === "", `${path} ends within a line`);
  };
  const file = createReadStream(path, { highWaterMark: megabyte });
  return pipeline(file, createGunzip({ chunkSize: megabyte }), parse, { signal });
}
