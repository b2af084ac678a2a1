// The plans of the export and import operations: start a job, or list the existing jobs. The router stores jobs in an
// internal table and runs them in the background (packages/aws-services/src/transfers).
import type { ExportJob, ExportSpec } from "./export-job.ts";
import type { ImportJob, ImportSpec } from "./import-job.ts";

export type TransferRequest =
  | {
      readonly kind: "begin-import";
      readonly spec: ImportSpec;
      /** A digest of the whole request, to distinguish a retry from another request with the same client token. */
      readonly digest: string;
    }
  | { readonly kind: "begin-export"; readonly spec: ExportSpec; readonly digest: string }
  | { readonly kind: "find-import" | "find-export"; readonly id: string }
  | { readonly kind: "list-imports" | "list-exports" };

export interface TransferOutcome {
  readonly imports: readonly ImportJob[];
  readonly exports: readonly ExportJob[];
  /** The error for an export that cannot start. */
  readonly refused?: { readonly type: string; readonly message: string };
}

export interface TransferPlan {
  readonly kind: "transfer";
  readonly request: TransferRequest;
  reply(outcome: TransferOutcome): string;
}
