// What the router's pipeline notes of a request while it handles it: the tables, the plan, the error. The record of
// requests (recorder.ts) and the faults that people ask for use it. It is filled in step by step, so for a request
// that is refused early most of it stays empty.
import type { AdmittedRequest } from "@azimuth/access/authorization/gate.ts";
import type { ToldFault } from "@azimuth/faults/active-faults.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Plan } from "@azimuth/operations/plan.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";

export interface RequestState {
  /** By the stopwatch. */
  readonly began: number;
  accessKeyId: string;
  admitted: AdmittedRequest | undefined;
  /** Names or ARNs, as the request has them. */
  mentioned: readonly string[];
  /** The tables that the plan was made for. */
  planned: TableDefinition[];
  plan: Plan | undefined;
  /** Items that a query or scan found. */
  returned: number | undefined;
  hindrances: number;
  /** Whether a repetition of the request by its SDK is the same request. */
  isRecognised: boolean;
  error: string | null;
  disturbance: RequestRecord["disturbance"];
  /** What disturbs its answer; the same for a second plan. */
  fault: ToldFault<"answers">["fault"] | undefined;
  /** Whether the active faults have counted this request. */
  isCounted: boolean;
}

export function createRequestState(began: number): RequestState {
  return {
    began, accessKeyId: "", mentioned: [], planned: [], plan: undefined, returned: undefined, hindrances: 0,
    isRecognised: false, error: null, disturbance: null, fault: undefined, isCounted: false, admitted: undefined,
  };
}

/** Names of the tables that the request is for; PartiQL requests name them only in their plan. */
export function tablesOf(
  { mentioned, planned }: Pick<RequestState, "mentioned"> & { readonly planned: readonly TableDefinition[] },
): readonly string[] {
  const names = mentioned.map((name) => /^arn:.*:table\/([^/]+)/.exec(name)?.[1] ?? name);
  return [...new Set([...names, ...planned.map(({ name }) => name)])];
}
