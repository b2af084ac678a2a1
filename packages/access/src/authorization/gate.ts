// The interface between the router's DynamoDB pipeline and access control: authorization before a request, and auditing
// after it.
import type { Caller } from "@azimuth/aws-protocol/sender.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";
import type { RouterOperation } from "@azimuth/operations/plan.ts";

export interface AdmittedRequest {
  readonly accessKeyId: string;
  readonly caller: Caller;
  readonly operation: RouterOperation;
  readonly input: unknown;
}

export interface Gate {
  /**
   * Throws an AccessDeniedException if the request is denied. Otherwise returns the context in which to parse it, which
   * lists the denied statements of a batch.
   */
  authorize(request: RouterRequest, admitted: AdmittedRequest, context: ParseContext): ParseContext;
  /** Waits briefly until this router enforces the table's current policies. */
  followPolicies(table: TableDefinition): Promise<void>;
  /** Audits an authenticated request and its response. */
  completed(request: RouterRequest, admitted: AdmittedRequest, response: HttpResponse): void;
}
