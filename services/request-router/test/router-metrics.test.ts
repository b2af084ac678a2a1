// Tests what the router's Prometheus metrics count, and that invented operation names add no labels.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createPrometheusMetrics } from "@azimuth/foundation/metrics.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { createRouterMetrics } from "../src/metrics/router-metrics.ts";

test("failures are counted by their kind, and invented operations under one label", async () => {
  const metrics = createPrometheusMetrics({ labels: {}, processMetrics: false });
  const { succeeded, failed } = createRouterMetrics(metrics, ["GetItem"]);
  succeeded("GetItem", 2);
  for (const operation of ["GetItem", "Invented", "AlsoInvented", "constructor"]) {
    failed(operation, new DynamoDbException("ValidationException", ""));
  }
  failed("GetItem", new DynamoDbException("ThrottlingException", ""));
  failed("GetItem", new DynamoDbException("InternalServerError", "", 500));
  failed("GetItem", new DynamoDbException("ConditionalCheckFailedException", ""));
  const lines = (await metrics.expose()).split("\n").filter((line) => !line.startsWith("#") && !line.includes("_bucket"));
  assert.deepEqual(lines.filter((line) => line !== ""), [
    'SuccessfulRequestLatency_sum{Operation="GetItem"} 0.002',
    'SuccessfulRequestLatency_count{Operation="GetItem"} 1',
    'UserErrors{Operation="GetItem"} 1',
    'UserErrors{Operation="Unknown"} 3',
    'SystemErrors{Operation="GetItem"} 1',
    'ThrottledRequests{Operation="GetItem"} 1',
    'ConditionalCheckFailedRequests{Operation="GetItem"} 1',
    "azimuth_unanswered_requests_total 0",
  ]);
});
