// What the router's pipeline asks of access control: whether a request may be carried out, and that it is written
// to the trail.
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
   * Throws the AccessDeniedException that refuses the request. Returns the context in which to parse it, which names
   * the statements of a batch that are denied.
   */
  authorize(request: RouterRequest, admitted: AdmittedRequest, context: ParseContext): ParseContext;
  /** Waits a moment until this router goes by the policies that the table has now. */
  followPolicies(table: TableDefinition): Promise<void>;
  /** Is told the answer to every request whose signature was good. */
  answered(request: RouterRequest, admitted: AdmittedRequest, answer: HttpResponse): void;
}
