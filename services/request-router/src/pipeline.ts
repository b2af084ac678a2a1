// The path of one request through the router, forward only:
//
//   admit (body, operation, SigV4) → authorize → parse (validate, expressions, keys) → queue → dispatch → reply
//
// Parsing yields a *plan*: the commands to send to partitions, and how to build the response from their outcomes. If
// the router's copy of the cluster map turns out to be stale, the request is planned a second time. Every path ends in
// a response: the operation's JSON, or a DynamoDbException in DynamoDB's wording.
import type { AdmittedRequest } from "@azimuth/access/authorization/gate.ts";
import { newIdentity } from "@azimuth/cluster/client/request-identity.ts";
import { assert } from "@azimuth/foundation/assert.ts";
import type { RespondingReplica, DispatchContext, DispatchResult } from "@azimuth/cluster/delivery/dispatch.ts";
import { optionalSyncMs } from "@azimuth/cluster/map/map-sync.ts";
import { regionalArn, type ArnScope } from "@azimuth/model/arn.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { StreamRecordsOutcome } from "@azimuth/operations/operation.ts";
import type { BatchPlan, PartResult, Plan, RangeReadPlan, StreamReadPlan } from "@azimuth/operations/plan.ts";
import { rejectStrongTables } from "@azimuth/operations/replication/strong-errors.ts";
import { admitRequest } from "./admission.ts";
import { parseRequest } from "./lenient-tables.ts";
import { nameReplicas } from "./replica-header.ts";
import { dropIfLost } from "./response-faults.ts";
import { errorResponse, type HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import { clientErrorOf } from "@azimuth/aws-protocol/client-error.ts";
import {
  failureOf, outcomeOf, parseBounded, promised, readAlong, type Failure,
} from "@azimuth/cluster/client/outcomes.ts";
import { largeBytesMin } from "./load-shedding/load-shedder.ts";
import { pacedBytesMax, withPacing } from "./load-shedding/paced-dispatcher.ts";
import type { Permit } from "./load-shedding/request-queue.ts";
import type { PipelineDeps } from "./pipeline-deps.ts";
import { readPage } from "@azimuth/cluster/client/read-page.ts";
import { createRequestState, type RequestState } from "./record/request-state.ts";
import { attemptsPerClientAttempt, hasClientToken, requestIdentity } from "./request-token.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";
import { executeControl, needsCurrentMap } from "./table-requests.ts";
import { executeTransactGet, executeTransactWrite } from "./transactions.ts";
import { executeSearch } from "./vector-search.ts";

/** The operations subject to load shedding. Table operations are rare, and go to the control plane instead. */
const itemOperations: ReadonlySet<string> = new Set([
  "GetItem", "PutItem", "UpdateItem", "DeleteItem", "Query", "Scan", "SearchVectors", "BatchGetItem", "BatchWriteItem",
  "TransactGetItems", "TransactWriteItems", "ExecuteStatement", "BatchExecuteStatement", "ExecuteTransaction",
  "GetRecords",
]);

/** A request's timeout is extended once per this many bytes, because every replica writes them several times. */
const bytesPerTimeLimit = 2 << 20;

/** An upper bound on the attempts that one plan makes. */
const attemptsPerPlan = 500;
assert(2 * attemptsPerPlan <= attemptsPerClientAttempt, "two plans fit into one attempt of a client");

export function createPipeline(deps: PipelineDeps): (request: RouterRequest) => Promise<HttpResponse> {
  return async (request) => {
    const requestState = createRequestState(deps.stopwatch.now());
    deps.recorder?.begin(request, requestState);
    const operationName = request.target.operation;
    const answeredBy: RespondingReplica[] = [];
    const recorded = (response: HttpResponse, ended: number): HttpResponse => {
      if (requestState.slowedBy !== undefined && deps.responseFaults !== undefined) {
        const record = (result: HttpResponse): HttpResponse => recorded(result, deps.stopwatch.now());
        return deps.responseFaults.slowDown(request, requestState, response, record);
      }
      const sent = dropIfLost(response, requestState);
      if (sent.status === 0) deps.metrics.unanswered();
      if (requestState.unmarked !== undefined) deps.responseFaults?.noteResponse(requestState, sent.status);
      deps.recorder?.record(request, requestState, sent, ended);
      const { admitted } = requestState;
      if (admitted !== undefined && response.status !== 0) deps.gate?.completed(request, admitted, response);
      return sent;
    };
    try {
      const body = await runWithPermit(deps, request, requestState, answeredBy);
      if (requestState.faultEffect !== null) await delayResponse(deps, request, requestState);
      const ended = deps.stopwatch.now();
      deps.metrics.succeeded(operationName, ended - requestState.began, requestState);
      if (deps.log.isDebugging)
        deps.log.debug("request succeeded", { requestId: request.id, operation: operationName });
      return recorded({ status: 200, body, replicas: nameReplicas(answeredBy) }, ended);
    } catch (thrown) {
      const own = clientErrorOf(thrown, deps.log, { requestId: request.id, operation: operationName });
      const error = deps.responseFaults?.injectUnplanned(request, requestState) ?? own;
      if (requestState.faultEffect !== null) await delayResponse(deps, request, requestState);
      nameThrottledResources(error, deps.parseContext);
      requestState.error ??= error.type;
      requestState.errorMessage = error.message;
      // A request that an endpoint fault ends without a response has not reached DynamoDB, its metrics or CloudTrail.
      if (error.status !== 0) deps.metrics.failed(operationName, error, requestState);
      const fields = { requestId: request.id, operation: operationName, error: error.type };
      if (error.status >= 500) deps.log.warn("request failed", { ...fields, reason: error.message });
      else if (deps.log.isDebugging) deps.log.debug("request rejected", fields);
      return recorded({ ...errorResponse(error), replicas: nameReplicas(answeredBy) }, deps.stopwatch.now());
    }
  };
}

function delayResponse(
  { responseFaults }: PipelineDeps, request: RouterRequest, requestState: RequestState,
): Promise<void> | undefined {
  const span = requestState.faultEffect === "late" ? requestState.segment?.root.child("injected delay") : undefined;
  const delayed = responseFaults?.delay(request, requestState);
  return span === undefined ? delayed : delayed?.then(() => span.end());
}

/** Runs a request under the load shedder. A large one is queued before it is parsed, and any other afterwards. */
async function runWithPermit(
  deps: PipelineDeps, request: RouterRequest, requestState: RequestState, answeredBy: RespondingReplica[],
): Promise<string> {
  const isForItems = itemOperations.has(request.target.operation);
  const isLarge = isForItems && request.body.length >= largeBytesMin;
  const { loadShedder } = deps;
  const span = requestState.segment?.root;
  let permit: Permit | undefined;
  // The router's current step, if any. An exception ends it with the error.
  let step = isLarge ? span?.child("queue") : undefined;
  try {
    if (isLarge) permit = await loadShedder?.enterLarge(request);
    step?.end();
    step = span?.child("authenticate");
    const admitted = await admitRequest(request, deps.authenticate);
    step?.end();
    const { accessKeyId, operation, input } = admitted;
    requestState.accessKeyId = accessKeyId;
    requestState.admitted = admitted;
    requestState.isRecognised = deps.recognisesRetries;
    requestState.mentioned = operation.tableNames(input);
    const { token: requestToken, attempt } = deps.recognisesRetries || hasClientToken(operation.name, input)
      ? requestIdentity(request.headers, accessKeyId, operation.name, request.body, deps.random)
      : newIdentity(deps.random);
    const onRetry = (isAfterTimeout = false): void => {
      requestState.retries++;
      // When one part of a paced request waits for a leader, its other parts still load the nodes.
      if (!isAfterTimeout && !isPaced(requestState.plan, permit)) permit?.suspend();
    };
    const trace = request.id;
    const deadlineMs = deps.deadlineMs * (1 + request.body.length / bytesPerTimeLimit);
    if (!isForItems && needsCurrentMap(operation.name, input)) await deps.syncMap?.(optionalSyncMs);
    // If the first plan fails after parts of a batch were applied, the second plan finds their idempotency records. A
    // transaction that hit a deleted table has ended, and the second plan starts a new one.
    for (let firstAttempt = attempt; ; firstAttempt += attemptsPerPlan) {
      const mayPlanAgain = (): boolean => firstAttempt === attempt && isMapStale(deps, requestState);
      try {
        const lookUp = { trace, deadline: deps.clock.now() + deadlineMs, onRetry };
        step = span?.child("find table");
        await deps.catalog.prepare(requestState.mentioned, lookUp, indexNameOf(input));
        step?.end();
        step = span?.child("authorize");
        const parsed = makePlan(deps, request, admitted, requestState);
        step?.end();
        if (isForItems && permit === undefined) {
          step = span?.child("queue");
          permit = await loadShedder?.enter(request, parsed);
          step?.end();
        }
        step = undefined;
        const plan = deps.responseFaults?.inject(request, parsed, requestState) ?? parsed;
        const deadline = deps.clock.now() + deadlineMs;
        return await execute(pacedIfLarge(deps, plan, permit, deadline), plan, {
          trace, deadline, requestToken, firstAttempt, answeredBy, requestState, onRetry, mayPlanAgain, span,
          onRemoteWait: permit?.suspend, onServed: permit?.onServed, expectedBytes: permit?.expectedBytes,
          isNeverShed: loadShedder === undefined, client: loadShedder && request.client,
        });
      } catch (error) {
        const isNotFound = error instanceof DynamoDbException && error.type === "ResourceNotFoundException";
        if (!isNotFound || !mayPlanAgain()) throw error;
        step?.end({ error: error.type });
      }
    }
  } catch (error) {
    step?.end({ error: error instanceof DynamoDbException ? error.type : "InternalServerError" });
    throw error;
  } finally {
    permit?.end();
  }
}

function isPaced(plan: Plan | undefined, permit: Permit | undefined): plan is Extract<Plan, { parts: unknown }> {
  return plan !== undefined && "parts" in plan && (permit?.expectedBytes ?? 0) > pacedBytesMax;
}

function pacedIfLarge(deps: PipelineDeps, plan: Plan, permit: Permit | undefined, deadline: number): PipelineDeps {
  if (permit === undefined || !isPaced(plan, permit)) return deps;
  const bytesPerCommand = permit.expectedBytes / plan.parts.length;
  return { ...deps, dispatcher: withPacing(deps.dispatcher, { clock: deps.clock, bytesPerCommand, deadline }) };
}

function makePlan(
  deps: PipelineDeps, request: RouterRequest, admitted: AdmittedRequest, requestState: RequestState,
): Plan {
  const { operation, input } = admitted;
  const findTable = (name: string): TableDefinition | undefined => {
    const table = deps.catalog.find(name);
    if (table !== undefined && !requestState.planned.includes(table)) requestState.planned.push(table);
    return table;
  };
  const context = { ...deps.parseContext, now: deps.clock.wallNow(), host: request.headers["host"], findTable };
  const plan = parseBounded(() =>
    parseRequest(deps, operation, input, deps.gate?.authorize(request, admitted, context) ?? context, requestState));
  if (plan.kind === "transact-write" || plan.kind === "transact-get") rejectStrongTables(requestState.planned);
  requestState.plan = plan;
  return plan;
}

/** Returns whether the plan used a table that is deleted or being deleted. A new table may have its name. */
function isMapStale({ catalog }: PipelineDeps, { planned }: RequestState): boolean {
  return planned.some(({ name, tableId }) => {
    const table = catalog.find(name);
    return table?.tableId !== tableId || table.status === "DELETING";
  });
}

/** The context of a request in flight. */
interface RequestContext extends DispatchContext {
  /** The replicas that have responded so far. */
  readonly answeredBy: RespondingReplica[];
  readonly requestState: RequestState;
  /** Returns whether a missing table may be due to a stale map, in which case the request is planned again. */
  mayPlanAgain(): boolean;
}

/** Adds the replica that responded to the request's list, and returns the result unchanged. */
function noted(result: DispatchResult, { answeredBy }: RequestContext): DispatchResult {
  if (result.kind === "ok" && result.answeredBy !== undefined) answeredBy.push(result.answeredBy);
  return result;
}

function execute(deps: PipelineDeps, plan: Plan, context: RequestContext): Promise<string> {
  switch (plan.kind) {
    case "write":
    case "point-read":
      return new Promise<DispatchResult>((done) => {
        if (plan.kind === "write") deps.dispatcher.write(plan.command, context, done);
        else deps.dispatcher.read(plan.command, plan.command.position.token, context, done);
      }).then((result) => plan.reply(outcomeOf(noted(result, context))));
    case "range-read":
      return executeRange(deps, plan, context);
    case "stream-read":
      return executeStreamRead(deps, plan, context);
    case "search":
      return executeSearch(deps, plan, context, (result) => noted(result, context));
    case "batch":
      return executeBatch(deps, plan, context);
    case "control":
      return executeControl(deps, plan, context);
    case "transact-write":
      return executeTransactWrite(deps, plan, context);
    case "transact-get":
      return executeTransactGet(deps, plan, context);
    case "transfer":
      return deps.transfers.execute(plan.request).then((outcome) => plan.reply(outcome));
  }
}

async function executeRange(
  deps: PipelineDeps,
  plan: RangeReadPlan,
  context: RequestContext,
): Promise<string> {
  const outcomes = await readPage(plan, {
    clock: deps.clock, table: context.requestState.planned.at(-1)!, deadline: context.deadline, client: context.client,
    read: (command, deadline) => promised((done) =>
      deps.dispatcher.read(command, command.token, { ...context, deadline }, (result) => done(noted(result, context)))),
  });
  context.requestState.returned = outcomes.reduce((sum, { count = 0 }) => sum + count, 0);
  return plan.reply(outcomes);
}

async function executeStreamRead(deps: PipelineDeps, plan: StreamReadPlan, context: RequestContext): Promise<string> {
  const outcomes = await readAlong(plan, (command, done) =>
    deps.dispatcher.read(command, command.token, context, (result) => done(noted(result, context))));
  const body = plan.reply(outcomes);
  const { records } = outcomes.at(-1) as StreamRecordsOutcome;
  if (plan.recordsOf !== undefined) deps.metrics.returnedRecords(plan.recordsOf, records);
  return body;
}

async function executeBatch(
  deps: PipelineDeps,
  plan: BatchPlan,
  context: RequestContext,
): Promise<string> {
  const results = await Promise.all(
    plan.parts.map(({ command, place }, position) =>
      promised<DispatchResult>((done) => {
        if (command.kind === "write") {
          const requestToken = partToken(context.requestToken, place ?? position);
          deps.dispatcher.write(command, { ...context, requestToken }, done);
        } else {
          deps.dispatcher.read(command, command.position.token, context, done);
        }
      }),
    ),
  );
  for (const result of results) noted(result, context);
  const failures = results.filter((result): result is Failure => result.kind !== "ok");
  const gone = failures.find(({ kind }) => kind === "gone");
  if (gone !== undefined && context.mayPlanAgain()) throw failureOf(gone);
  // No part is known to have succeeded, and the plan's reply could not report the cause.
  if (failures.length > 0 && failures.length === results.length && gone === undefined) {
    throw failureOf(failures.find(({ kind }) => kind === "unknown") ?? (failures[0] as Failure));
  }
  return plan.reply(results.map(partResult));
}

function partResult(result: DispatchResult): PartResult {
  if (result.kind === "gone") {
    const { type, message } = failureOf(result);
    return { outcome: { refused: { type, message } } };
  }
  if (result.kind === "unavailable" && result.cause === "overload") {
    const { type, message } = failureOf(result);
    return { failed: "throttled", refused: { type, message } };
  }
  if (result.kind !== "ok") return { failed: "unavailable" };
  const { refused } = result.outcome;
  const isThrottled = refused?.type === "ThrottlingException" || refused?.reasons !== undefined;
  return isThrottled ? { failed: "throttled", refused } : { outcome: result.outcome };
}

/** Expands the resource names in throttling reasons to ARNs. Partitions know neither region nor account. */
function nameThrottledResources({ members }: DynamoDbException, scope: ArnScope): void {
  const reasons = members["ThrottlingReasons"] ?? members["throttlingReasons"];
  for (const reason of (reasons ?? []) as { resource: string }[]) {
    if (!reason.resource.startsWith("arn:")) reason.resource = regionalArn("dynamodb", scope, reason.resource);
  }
}

/** Derives a distinct idempotency token for each write of a batch from its position in the request. */
function partToken(token: Uint8Array, place: number): Uint8Array {
  const result = Uint8Array.from(token);
  result[0] = (result[0] as number) ^ place;
  return result;
}

/** Returns the IndexName of a request that is not yet validated. */
function indexNameOf(input: unknown): string | undefined {
  const name = (input as { IndexName?: unknown } | null | undefined)?.IndexName;
  return typeof name === "string" ? name : undefined;
}
