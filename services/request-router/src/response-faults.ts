// Injects response faults (packages/faults) in the router: a share of the requests is rejected, or gets a delayed,
// partial or lost response. A request is selected once its plan (the commands that execute it) is known, because a
// fault may target a table or a key prefix. Invalid requests are rejected before that, as on DynamoDB.
//
// A request that a fault rejects has changed nothing. One whose response is delayed or lost has been executed.
import { partitionExceeded } from "@azimuth/capacity/throttling.ts";
import type { ActiveFaults, DeliveredFault } from "@azimuth/faults/active-faults.ts";
import { FaultSelector } from "@azimuth/faults/fault-selector.ts";
import { matchesKey, namesKeys } from "@azimuth/faults/key-filter.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { throughputExceeded } from "@azimuth/operations/items/batch.ts";
import type { BatchPlan, PartResult, Plan } from "@azimuth/operations/plan.ts";
import { controlAgent } from "@azimuth/operator/request-record.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { keysOf, keyValueTexts, type RecordedKey } from "./record/item-keys.ts";
import { tablesOf, type RequestState } from "./record/request-state.ts";
import { type RouterRequest, invocationOf } from "@azimuth/aws-protocol/router-request.ts";

type ResponseFault = DeliveredFault<"answers">["fault"];

export interface ResponseFaultInjector {
  /** Returns the plan to execute, possibly without some parts of a batch. Throws if a fault rejects the request. */
  inject(request: RouterRequest, plan: Plan, requestState: RequestState): Plan;
  /** Delays the response if `inject` selected the request for that. */
  delay(requestState: RequestState): Promise<void>;
}

export interface ResponseFaultInjectorDeps {
  readonly faults: ActiveFaults;
  readonly clock: Clock;
  readonly random: Random;
}

/** The injectable errors, in DynamoDB's wording. */
const errorByEffect: Readonly<Record<string, () => DynamoDbException>> = {
  InternalServerError: () => new DynamoDbException("InternalServerError", "Internal server error", 500),
  ThrottlingException: () => new DynamoDbException("ThrottlingException", partitionExceeded),
  ProvisionedThroughputExceededException: throughputExceeded,
};

export function createResponseFaultInjector(
  { faults, clock, random }: ResponseFaultInjectorDeps,
): ResponseFaultInjector {
  // The host agent sends the whole list at every change. A continuing fault keeps its selector, and so its count.
  let active: readonly { readonly key: string; readonly fault: ResponseFault; readonly selector: FaultSelector }[] = [];
  const update = (): void => {
    active = faults.of("answers").map(({ id, since, fault }) => {
      const key = JSON.stringify([id, since, fault]);
      return active.find((each) => each.key === key) ?? { key, fault, selector: new FaultSelector(fault, random) };
    });
  };
  update();
  faults.onChange(update);
  return {
    inject({ target: { operation }, headers }, plan, requestState) {
      if (!faults.anyActive || headers["user-agent"] === controlAgent) return plan;
      // Every fault counts the request, even if an earlier fault selects it. It is not counted again if it is
      // replanned.
      const selected = requestState.isCounted ? [] : active.filter((each) =>
        concerns(each.fault, operation, plan, requestState) && each.selector.selects(invocationOf(headers)));
      requestState.isCounted = true;
      const fault = requestState.fault ?? selected[0]?.fault;
      if (fault === undefined) return plan;
      requestState.fault = fault;
      // `disturbance` is the wire name of a fault's effect.
      const effect = fault.disturbance;
      requestState.faultEffect = effect;
      const createError = errorByEffect[effect];
      if (createError !== undefined) throw createError();
      return effect === "partly" ? leaveUnprocessed(plan as BatchPlan, fault, requestState.planned) : plan;
    },
    delay(requestState) {
      const { fault } = requestState;
      if (fault?.disturbance !== "late") return Promise.resolve();
      requestState.isDelayed = true;
      return new Promise((resolve) => void clock.after(fault.ms ?? 0, resolve));
    },
  };
}

/** Replaces the response with a closed connection if the request was selected to lose it. */
export function dropIfLost(response: HttpResponse, { faultEffect }: RequestState): HttpResponse {
  return faultEffect === "lost" ? { ...response, status: 0, body: "" } : response;
}

function concerns(fault: ResponseFault, operation: string, plan: Plan, requestState: RequestState): boolean {
  if (fault.operation !== undefined && fault.operation !== operation) return false;
  if (fault.table !== undefined && !tablesOf(requestState).includes(fault.table)) return false;
  if (fault.disturbance === "partly") {
    return plan.kind === "batch" && plan.parts.length > 1 && partsOf(plan, fault, requestState.planned).length > 0;
  }
  return !namesKeys(fault) || keysOf(plan).some((key) => isTargeted(key, fault, requestState.planned));
}

function isTargeted(key: RecordedKey, fault: ResponseFault, tables: readonly TableDefinition[]): boolean {
  const { table } = fault;
  const definition = tables.find(({ tableId }) => tableId === key.tableId);
  if (definition === undefined || (table !== undefined && table !== definition.name)) return false;
  return !namesKeys(fault) || matchesKey(fault, keyValueTexts(key, definition));
}

/** Returns the positions of the batch parts that the fault targets. */
function partsOf(plan: BatchPlan, fault: ResponseFault, tables: readonly TableDefinition[]): readonly number[] {
  return keysOf(plan).flatMap((key, position) => (isTargeted(key, fault, tables) ? [position] : []));
}

/** Leaves every second targeted part unprocessed, but never all parts, so a client that retries makes progress. */
function leaveUnprocessed(plan: BatchPlan, fault: ResponseFault, tables: readonly TableDefinition[]): BatchPlan {
  const unprocessed = new Set(partsOf(plan, fault, tables).filter((_, count) => count % 2 === 0));
  const numbered = plan.parts.map((part, position) => ({ ...part, place: part.place ?? position }));
  return {
    kind: "batch",
    parts: numbered.filter((_, position) => !unprocessed.has(position)),
    reply(results) {
      const done = results.values();
      return plan.reply(plan.parts.map((_, position): PartResult =>
        unprocessed.has(position) ? { failed: "throttled" } : done.next().value as PartResult));
    },
  };
}
