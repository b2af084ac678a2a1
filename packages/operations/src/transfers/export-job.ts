// An export job, as the routers store it while it runs and for 90 days afterwards, and as DescribeExport and
// ListExports show it. It is plain data, stored as JSON. Times are milliseconds since 1970.
import { tableArn } from "../request/table-name.ts";
import type { ArnContext, TransferState } from "./import-job.ts";

export interface ExportSpec {
  readonly table: string;
  /** The point in time to export; the current time if absent. */
  readonly time?: number | undefined;
  readonly bucket: string;
  readonly owner?: string | undefined;
  readonly prefix?: string | undefined;
  readonly format: "DYNAMODB_JSON" | "ION";
  readonly encryption: "AES256" | "KMS";
  /** If false or absent, `encryption` is only the default, and the bucket's setting applies. */
  readonly isEncryptionRequested?: boolean;
  readonly encryptionKey?: string | undefined;
  /** The period of an incremental export. Absent for a full export. */
  readonly changes?:
    | {
        readonly from: number;
        /** The exclusive end of the period; the current time if absent. */
        readonly to?: number | undefined;
        readonly view: "NEW_IMAGE" | "NEW_AND_OLD_IMAGES";
      }
    | undefined;
  /** FilterSpecification as it was given. */
  readonly filter?: ExportFilter | undefined;
  readonly clientToken?: string | undefined;
}

export interface ExportFilter {
  readonly KeyConditionExpression?: string;
  readonly FilterExpression?: string;
  readonly ProjectionExpression?: string;
  readonly ExpressionAttributeNames?: Readonly<Record<string, string>>;
  readonly ExpressionAttributeValues?: object;
}

/** A data file that has been written completely. */
export interface ExportedFile {
  readonly key: string;
  readonly items: number;
  readonly bytes: number;
  /** The file's MD5 digest, in base64. */
  readonly md5: string;
  readonly etag: string;
}

export interface ExportState extends TransferState {
  readonly files: readonly ExportedFile[];
  /** The last token that the first `files` files cover. Releases up to 0.7 add files without updating it. */
  readonly position?: { readonly files: number; readonly lastToken: string };
  /** The object key of manifest-summary.json, once it is written. */
  readonly manifest?: string;
}

export interface ExportJob {
  /** The last part of the export's ARN. */
  readonly id: string;
  readonly startedAt: number;
  /** The job's specification. The member's name is part of the stored format. */
  readonly wish: ExportSpec;
  /** UUID of the table. */
  readonly tableId: string;
  /** The point in time at which the table is exported. */
  readonly time: number;
  /** For a full export without a time, as in TableRestore. */
  readonly timestampMin?: number;
  readonly state: ExportState;
}

export function exportArn(job: Pick<ExportJob, "id" | "wish">, { region, accountId }: ArnContext): string {
  return `${tableArn(job.wish.table, region, accountId)}/export/${job.id}`;
}

export function describeExport(job: ExportJob, context: ArnContext): object {
  const { wish: spec, state, tableId, time, startedAt } = job;
  const { changes } = spec;
  const { failure, files } = state;
  const isCompleted = state.status === "COMPLETED";
  return {
    ExportArn: exportArn(job, context),
    ExportStatus: state.status,
    StartTime: startedAt / 1000,
    EndTime: state.endedAt === undefined ? undefined : state.endedAt / 1000,
    ExportManifest: state.manifest,
    TableArn: tableArn(spec.table, context.region, context.accountId),
    TableId: tableId,
    ...(changes === undefined ? { ExportTime: time / 1000 } : {}),
    ClientToken: spec.clientToken,
    S3Bucket: spec.bucket,
    S3BucketOwner: spec.owner,
    S3Prefix: spec.prefix,
    S3SseAlgorithm: spec.encryption,
    S3SseKmsKeyId: spec.encryptionKey,
    ...(failure === undefined ? {} : { FailureCode: failure.code, FailureMessage: failure.message }),
    ExportFormat: spec.format,
    ...(isCompleted ? { BilledSizeBytes: sum(files, "bytes"), ItemCount: sum(files, "items") } : {}),
    ExportType: exportType(spec),
    ...(changes === undefined
      ? {}
      : {
          IncrementalExportSpecification: {
            ExportFromTime: changes.from / 1000,
            ExportToTime: time / 1000,
            ExportViewType: changes.view,
          },
        }),
    FilterSpecification: spec.filter,
  };
}

export function exportType({ changes }: ExportSpec): "FULL_EXPORT" | "INCREMENTAL_EXPORT" {
  return changes === undefined ? "FULL_EXPORT" : "INCREMENTAL_EXPORT";
}

export function summariseExport(job: ExportJob, context: ArnContext): object {
  return { ExportArn: exportArn(job, context), ExportStatus: job.state.status, ExportType: exportType(job.wish) };
}

export function sum(files: readonly ExportedFile[], field: "items" | "bytes"): number {
  return files.reduce((total, file) => total + file[field], 0);
}
