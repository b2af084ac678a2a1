// Carries out the fault "answers" (packages/faults) in the router: while somebody asks for it, a share of the
// requests is refused, or is answered late, only in part or not at all. A request is chosen once its plan is known,
// because the fault may be for a table or for keys that begin in a certain way. What is invalid is refused before, as
// on the service.
//
// A request that is refused by a fault has changed nothing. One whose answer is late or lost has been carried out.
import { partitionExceeded } from "@azimuth/capacity/throttling.ts";
import type { ActiveFaults, ToldFault } from "@azimuth/faults/active-faults.ts";
import { FaultSelector } from "@azimuth/faults/fault-selector.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { throughputExceeded } from "@azimuth/operations/items/batch.ts";
import type { BatchPlan, PartResult, Plan } from "@azimuth/operations/plan.ts";
import type { HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { keysOf, partitionKeyText, type KeptKey } from "./record/item-keys.ts";
import { tablesOf, type RequestState } from "./record/request-state.ts";
import { type RouterRequest, invocationOf } from "@azimuth/aws-protocol/router-request.ts";

type AnswersFault = ToldFault<"answers">["fault"];

export interface ResponseFaultInjector {
  /** The plan to carry out, from which parts of a batch may be gone; throws when the request is to be refused. */
  disturb(request: RouterRequest, plan: Plan, requestState: RequestState): Plan;
  /** Holds back the answer to a request that `disturb` has chosen for that. */
  delay(requestState: RequestState): Promise<void>;
}

export interface ResponseFaultInjectorDeps {
  readonly faults: ActiveFaults;
  readonly clock: Clock;
  readonly random: Random;
}

/** In the service's words. */
const refusals: Readonly<Record<string, () => DynamoDbException>> = {
  InternalServerError: () => new DynamoDbException("InternalServerError", "Internal server error", 500),
  ThrottlingException: () => new DynamoDbException("ThrottlingException", partitionExceeded),
  ProvisionedThroughputExceededException: throughputExceeded,
};

export function createResponseFaultInjector(
  { faults, clock, random }: ResponseFaultInjectorDeps,
): ResponseFaultInjector {
  // The agent sends the whole list at every change. A fault that goes on keeps its selector, and so its count.
  let active: readonly { readonly key: string; readonly fault: AnswersFault; readonly selector: FaultSelector }[] = [];
  const update = (): void => {
    active = faults.of("answers").map(({ id, since, fault }) => {
      const key = JSON.stringify([id, since, fault]);
      return active.find((each) => each.key === key) ?? { key, fault, selector: new FaultSelector(fault, random) };
    });
  };
  update();
  faults.onChange(update);
  return {
    disturb({ target: { operation }, headers }, plan, requestState) {
      if (!faults.anyActive) return plan;
      // Every fault counts the request, also if an earlier one takes it. A second plan is not counted again.
      const selected = requestState.isCounted ? [] : active.filter((each) =>
        concerns(each.fault, operation, plan, requestState) && each.selector.selects(invocationOf(headers)));
      requestState.isCounted = true;
      const fault = requestState.fault ?? selected[0]?.fault;
      if (fault === undefined) return plan;
      requestState.fault = fault;
      requestState.disturbance = fault.disturbance;
      const refusal = refusals[fault.disturbance];
      if (refusal !== undefined) throw refusal();
      return fault.disturbance === "partly" ? handBack(plan as BatchPlan, fault, requestState.planned) : plan;
    },
    delay({ fault }) {
      if (fault?.disturbance !== "late") return Promise.resolve();
      return new Promise((resolve) => void clock.after(fault.ms ?? 0, resolve));
    },
  };
}

/** The answer never arrives: the connection breaks. */
export function withoutAnswer(answer: HttpResponse, { disturbance }: RequestState): HttpResponse {
  return disturbance === "lost" ? { ...answer, status: 0, body: "" } : answer;
}

function concerns(fault: AnswersFault, operation: string, plan: Plan, requestState: RequestState): boolean {
  if (fault.operation !== undefined && fault.operation !== operation) return false;
  if (fault.table !== undefined && !tablesOf(requestState).includes(fault.table)) return false;
  if (fault.disturbance === "partly") {
    return plan.kind === "batch" && plan.parts.length > 1 && partsOf(plan, fault, requestState.planned).length > 0;
  }
  return fault.keyPrefix === undefined || keysOf(plan).some((key) => isMeant(key, fault, requestState.planned));
}

function isMeant(key: KeptKey, { table, keyPrefix = "" }: AnswersFault, tables: readonly TableDefinition[]): boolean {
  const definition = tables.find(({ tableId }) => tableId === key.tableId);
  if (definition === undefined || (table !== undefined && table !== definition.name)) return false;
  return keyPrefix === "" || partitionKeyText(key, definition).startsWith(keyPrefix);
}

/** Positions of the parts that the fault is for. */
function partsOf(plan: BatchPlan, fault: AnswersFault, tables: readonly TableDefinition[]): readonly number[] {
  return keysOf(plan).flatMap((key, position) => (isMeant(key, fault, tables) ? [position] : []));
}

/** Every second part that the fault is for, and never all of a batch: whoever sends the rest again gets done. */
function handBack(plan: BatchPlan, fault: AnswersFault, tables: readonly TableDefinition[]): BatchPlan {
  const left = new Set(partsOf(plan, fault, tables).filter((_, count) => count % 2 === 0));
  const numbered = plan.parts.map((part, position) => ({ ...part, place: part.place ?? position }));
  return {
    kind: "batch",
    parts: numbered.filter((_, position) => !left.has(position)),
    reply(results) {
      const done = results.values();
      return plan.reply(plan.parts.map((_, position): PartResult =>
        left.has(position) ? { failed: "throttled" } : done.next().value as PartResult));
    },
  };
}
