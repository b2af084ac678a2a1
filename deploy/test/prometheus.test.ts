// Gives the same random metrics to the console's evaluation and to promtool, which runs Prometheus' own engine on the
// shipped rules. At every scrape, both must have the same alerts and the same values in each panel.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test, type TestContext } from "node:test";
import { AlertLog } from "@azimuth/console/signals/alert-log.ts";
import { alertRules } from "@azimuth/console/signals/alert-rules.ts";
import { panels } from "@azimuth/console/signals/panels.ts";
import { rateWindowMs, scrapeIntervalMs, type Scrape } from "@azimuth/console/signals/query.ts";
import { fillLabels, formatLabels, type Labels } from "@azimuth/console/signals/samples.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { root } from "./compose-file.ts";

const needsPromtool = { skip: spawnSync("promtool", ["--version"]).status === 0 ? false : "promtool is not installed" };
const scrapeCount = 120;

interface InputSeries {
  readonly name: string;
  readonly labels: Labels;
  /** The value at each scrape, or null if it failed. */
  readonly values: readonly (number | null)[];
}

function promtool(...words: string[]): void {
  const { status, stdout, stderr } = spawnSync("promtool", words, { encoding: "utf8", maxBuffer: 1 << 26 });
  assert.equal(status, 0, (stdout + stderr).slice(0, 3_000));
}

function temporaryFile(context: TestContext, content: object): string {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-promtool-"));
  context.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "input.yml"), JSON.stringify(content));
  return join(folder, "input.yml");
}

/** Returns every metric for one process. It has quiet and eventful periods, and restarts once after two failed scrapes. */
function seriesOf(process: Labels): InputSeries[] {
  const random = createSeededRandom(formatLabels(process));
  const restartAt = 10 + random.integer(40);
  const levels = (levelMax: number): number[] => {
    let isQuiet = true;
    return Array.from({ length: scrapeCount }, () => {
      if (random.integer(8) === 0) isQuiet = !isQuiet;
      return isQuiet ? 0 : 1 + random.integer(levelMax);
    });
  };
  const series = (name: string, labels: Labels, values: readonly number[]): InputSeries => ({
    name,
    labels: { ...process, ...labels },
    values: values.map((value, at) => (at < restartAt && at >= restartAt - 2 ? null : value)),
  });
  const counter = (name: string, labels: Labels, steps = levels(50)): InputSeries => {
    let total = 1_000;
    // Versions of Prometheus extrapolate differently near zero, so a restarted counter begins well above it.
    return series(
      name,
      labels,
      steps.map((step, at) => (total = at === restartAt ? 900 : total + step)),
    );
  };
  const variants: readonly [RegExp, string, string[]][] = [
    [/^azimuth_requests/, "result", ["ok", "server-error", "throttled"]],
    [/throttled/, "limit", ["table", "partition"]],
    [/link_down|round_trip/, "peer", ["node-1", "node-2"]],
    [/events/, "kind", ["election", "split"]],
    [/impaired/, "lacking", ["leader", "replica"]],
    [/units/, "partition", ["1", "2"]],
  ];
  return [...new Set([...panels, ...alertRules].flatMap(({ query }) => query.metrics))].sort().flatMap((name) => {
    if (name === "SuccessfulRequestLatency") {
      return ["PutItem", "Scan"].flatMap((Operation) => {
        let steps: number[] = [];
        return ["0.01", "0.5", "+Inf"].map((le) => {
          steps = levels(30).map((step, at) => step + (steps[at] ?? 0));
          return counter(`${name}_bucket`, { le, Operation }, steps);
        });
      });
    }
    const [, label = "other", values = ["a", "b"]] = variants.find(([pattern]) => pattern.test(name)) ?? [];
    return values
      .map((value) => ({ [label]: value }))
      .map((labels) => (/_total$|^Shed/.test(name) ? counter(name, labels) : series(name, labels, levels(3))));
  });
}

test("the console and Prometheus agree on every alert and every panel", needsPromtool, (context) => {
  const regions: Labels[] = [{}, { region: "us-east-1" }];
  const input = regions.flatMap((region, position) =>
    [1, 2, 3, 4]
      .slice(position)
      .flatMap((number) => seriesOf({ ...region, process: `node-${number}`, zone: `az-${number}` })),
  );
  const queries = [...panels, ...alertRules.map(({ name, query }) => ({ id: name, query }))];
  const log = new AlertLog();
  const [alertTests, panelTests]: [object[], object[]] = [[], []];
  const panelsWithData = new Set<string>();
  let scrapes: Scrape[] = [];
  for (let index = 0; index < scrapeCount; index++) {
    const at = index * scrapeIntervalMs;
    const samples = input.flatMap(({ name, labels, values }) =>
      values[index] === null ? [] : [{ name, labels, value: values[index]! }],
    );
    scrapes = [
      ...scrapes.filter((old) => old.at >= at - rateWindowMs),
      { at, samplesByName: Map.groupBy(samples, ({ name }) => name) },
    ];
    log.observe(scrapes, at);
    for (const { name, severity, summary } of alertRules) {
      const runbook = `docs/guides/runbook.md#${name.toLowerCase()}`;
      const expected = log.firing
        .filter((alert) => alert.name === name)
        .map(({ labels }) => ({
          exp_labels: { ...labels, severity },
          exp_annotations: { summary: fillLabels(summary, (label) => labels[label]), runbook },
        }));
      alertTests.push({ eval_time: `${at}ms`, alertname: name, exp_alerts: expected });
    }
    for (const { id, query } of queries) {
      // promtool compares exactly. The offset keeps round values away from the boundary.
      const expected = query.evaluate(scrapes).map(({ labels, value }) => ({
        labels: `{${formatLabels(labels)}}`,
        value: Math.floor(Math.min(value, 1e6) * 10_000 + 0.1234),
      }));
      if (expected.some(({ value }) => value > 0)) panelsWithData.add(id);
      panelTests.push({
        eval_time: `${at}ms`,
        expr: `floor(clamp_max(${query.text()}, 1e6) * 10000 + 0.1234)`,
        exp_samples: expected,
      });
    }
  }
  assert.equal(new Set(log.history.filter(({ end }) => end !== null).map(({ name }) => name)).size, alertRules.length);
  assert.equal(panelsWithData.size, queries.length);
  const interval = `${scrapeIntervalMs}ms`;
  const series = input.map(({ name, labels, values }) => ({
    series: `${name}{${formatLabels(labels)}}`,
    values: values.map((value) => value ?? "stale").join(" "),
  }));
  promtool(
    "test",
    "rules",
    temporaryFile(context, {
      rule_files: [join(root, "deploy", "prometheus", "alerts.yml")],
      evaluation_interval: interval,
      tests: [{ interval, input_series: series, alert_rule_test: alertTests, promql_expr_test: panelTests }],
    }),
  );
});

test("Prometheus accepts its configuration and every query of the dashboard", needsPromtool, (context) => {
  promtool("check", "config", join(root, "deploy", "prometheus", "prometheus.yml"));
  const dashboard: { panels: { targets?: { expr: string }[] }[] } = JSON.parse(
    readFileSync(join(root, "deploy", "grafana", "dashboards", "cluster.json"), "utf8"),
  );
  const rules = dashboard.panels
    .flatMap(({ targets = [] }) => targets)
    .map(({ expr }, index) => ({ record: `query_${index}`, expr }));
  promtool("check", "rules", temporaryFile(context, { groups: [{ name: "dashboard", rules }] }));
});
