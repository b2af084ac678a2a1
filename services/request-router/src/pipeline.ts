// Turns one request into its response. It runs the request's stages (stages.ts), and every path ends in the operation's
// JSON or in a DynamoDbException in DynamoDB's wording. The response then passes the injected faults, the metrics and
// the request log.
import { clientErrorOf } from "@azimuth/aws-protocol/client-error.ts";
import { errorResponse, type HttpResponse } from "@azimuth/aws-protocol/http-response.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";
import type { RespondingReplica } from "@azimuth/cluster/delivery/dispatch.ts";
import { regionalArn, type ArnScope } from "@azimuth/model/arn.ts";
import type { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { PipelineDeps } from "./pipeline-deps.ts";
import { createRequestState, type RequestState } from "./record/request-state.ts";
import { nameReplicas } from "./replica-header.ts";
import { dropIfLost } from "./response-faults.ts";
import { runStages } from "./stages/stages.ts";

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
      const body = await runStages(deps, request, requestState, answeredBy);
      if (requestState.faultEffect !== null) await delayResponse(deps, request, requestState);
      const ended = deps.stopwatch.now();
      deps.metrics.succeeded(operationName, ended - requestState.began, requestState);
      if (deps.log.isDebugging)
        deps.log.debug("request succeeded", { requestId: request.id, operation: operationName });
      return recorded({ status: 200, body, replicas: nameReplicas(answeredBy) }, ended);
    } catch (thrown) {
      const own = clientErrorOf(thrown, deps.log, { requestId: request.id, operation: operationName });
      const injected = deps.responseFaults?.injectUnplanned(request, requestState);
      const error = (injected instanceof Promise ? await injected : injected) ?? own;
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
  { responseFaults }: PipelineDeps,
  request: RouterRequest,
  requestState: RequestState,
): Promise<void> | undefined {
  const span = requestState.faultEffect === "late" ? requestState.segment?.root.child("injected delay") : undefined;
  const delayed = responseFaults?.delay(request, requestState);
  return span === undefined ? delayed : delayed?.then(() => span.end());
}

/** Expands the resource names in throttling reasons to ARNs. Partitions know neither region nor account. */
function nameThrottledResources({ members }: DynamoDbException, scope: ArnScope): void {
  const reasons = members["ThrottlingReasons"] ?? members["throttlingReasons"];
  for (const reason of (reasons ?? []) as { resource: string }[]) {
    if (!reason.resource.startsWith("arn:")) reason.resource = regionalArn("dynamodb", scope, reason.resource);
  }
}
