import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { createPrometheusMetrics } from "@azimuth/foundation/metrics.ts";
import { createLazyMetrics } from "@azimuth/operator/hosting/agent-metrics.ts";
import { createRouterMetrics } from "@azimuth/request-router/metrics/router-metrics.ts";
import { root } from "./compose-file.ts";

/** Returns the metric names in a PromQL expression, without functions and the labels after `by`. */
function metricsIn(expression: string): readonly string[] {
  const bare = expression.replaceAll(/\b(by|without) *\([^)]*\)/g, "").replaceAll(/\{[^}]*\}|\[[^\]]*\]/g, "");
  return [...bare.matchAll(/[A-Za-z_][\w:]*\b(?! *\()/g)].map(([name]) => name);
}

test("every metric that the dashboard shows is one that a process has", async () => {
  const metrics = createPrometheusMetrics({ labels: {}, processMetrics: true });
  createRouterMetrics(metrics, []);
  const text = await createLazyMetrics(async () => metrics, () => []).expose();
  const known = new Set([...text.matchAll(/^# TYPE (\S+)/gm)].map((match) => match[1] as string));
  const dashboard = readFileSync(join(root, "deploy", "grafana", "dashboards", "cluster.json"), "utf8");
  const shown = [...dashboard.matchAll(/"expr": "([^"]+)"/g)].flatMap((match) => metricsIn(match[1] as string));
  assert.ok(shown.length >= 10);
  assert.deepEqual(shown.filter((name) => !known.has(name.replace(/_(bucket|count|sum)$/, ""))), []);
});
