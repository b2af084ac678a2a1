// What the operations on exports and imports ask of the router: to begin one, or for those that there are. The router
// keeps them in a hidden table and carries them out in the background (packages/aws-services/src/transfers).
import type { ExportJob, ExportSpec } from "./export-job.ts";
import type { ImportJob, ImportSpec } from "./import-job.ts";

export type TransferRequest =
  | {
      readonly kind: "begin-import";
      readonly wish: ImportSpec;
      /** Of the whole request, to tell a repeated one from another with the same client token. */
      readonly digest: string;
    }
  | { readonly kind: "begin-export"; readonly wish: ExportSpec; readonly digest: string }
  | { readonly kind: "find-import" | "find-export"; readonly id: string }
  | { readonly kind: "list-imports" | "list-exports" };

export interface TransferOutcome {
  readonly imports: readonly ImportJob[];
  readonly exports: readonly ExportJob[];
  /** Of an export that cannot begin. */
  readonly refused?: { readonly type: string; readonly message: string };
}

export interface TransferPlan {
  readonly kind: "transfer";
  readonly request: TransferRequest;
  reply(outcome: TransferOutcome): string;
}
