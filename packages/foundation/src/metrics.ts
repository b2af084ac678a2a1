// The injected interface for metrics: counters, gauges and histograms with labels, in Prometheus' conventions (base
// units, `_total` on counters). Both implementations are here: the real one on prom-client, whose text the processes
// serve at /metrics, and a no-op one for tests and the simulator.
//
// `labels` binds label values once, so that a hot path keeps the bound metric and pays only for an addition. Requesting
// a name twice returns the same metric.
import * as prometheus from "prom-client";
import { replaceLoopDelayGauges } from "./metrics/real-loop-delay.ts";

export type Labels = Readonly<Record<string, string | number>>;

export interface BoundCounter {
  increment(by?: number): void;
}

export interface BoundGauge {
  set(value: number): void;
}

export interface BoundHistogram {
  observe(value: number): void;
}

/** A metric without label names may be used directly. */
export interface Counter extends BoundCounter {
  labels(labels: Labels): BoundCounter;
  remove(labels: Labels): void;
}

export interface Gauge extends BoundGauge {
  labels(labels: Labels): BoundGauge;
  /** Removes the series with these labels, when the thing that it measures has been deleted. */
  remove(labels: Labels): void;
}

export interface Histogram extends BoundHistogram {
  labels(labels: Labels): BoundHistogram;
}

export interface Metrics {
  counter(name: string, help: string, labelNames?: readonly string[]): Counter;
  gauge(name: string, help: string, labelNames?: readonly string[]): Gauge;
  /** Creates a histogram. `buckets` are ascending upper bounds, by default {@link latencyBuckets}. */
  histogram(name: string, help: string, labelNames?: readonly string[], buckets?: readonly number[]): Histogram;
}

export interface PrometheusMetrics extends Metrics {
  readonly contentType: string;
  /** Returns the named metrics, or without names all, in Prometheus' text format. */
  expose(names?: readonly string[]): Promise<string>;
}

/** Histogram buckets in seconds, from a local read to a request that waits for an election. */
export const latencyBuckets: readonly number[] = [
  0.0005, 0.001, 0.002, 0.003, 0.005, 0.0075, 0.01, 0.015, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5,
];

/** The number of observations that are buffered before they are passed to prom-client. */
const observationsMax = 256;
/** The sampling period for prom-client's event loop monitor, which cannot be disabled. */
const dayMs = 86_400_000;

export interface PrometheusConfig {
  /** The labels of every sample: the process and its zone. */
  readonly labels: Readonly<Record<string, string>>;
  /** True to add the metrics of Node and the process: CPU, memory, event loop delay and garbage collection. */
  readonly processMetrics: boolean;
}

export function createPrometheusMetrics(config: PrometheusConfig): PrometheusMetrics {
  const registry = new prometheus.Registry();
  registry.setDefaultLabels(config.labels);
  if (config.processMetrics) {
    prometheus.collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: dayMs });
  }
  const readLoopDelay = config.processMetrics ? replaceLoopDelayGauges(registry) : undefined;
  const registers = [registry];
  const observations = new Observations();
  const known = new Map<string, unknown>();
  const once = <Kind>(name: string, create: () => Kind): Kind => {
    if (!known.has(name)) known.set(name, create());
    return known.get(name) as Kind;
  };
  return {
    contentType: registry.contentType,
    async expose(names = []) {
      if (names.length === 0 || names.some((name) => name.startsWith("nodejs_eventloop"))) await readLoopDelay?.();
      observations.count();
      if (names.length === 0) return registry.metrics();
      const present = registry.getMetricsAsArray().filter(({ name }) => names.includes(name));
      const texts = await Promise.all(present.map(({ name }) => registry.getSingleMetricAsString(name)));
      return `${texts.join("\n")}\n`;
    },
    counter: (name, help, labelNames = []) =>
      once(name, () => wrapCounter(new prometheus.Counter({ name, help, labelNames: [...labelNames], registers }))),
    gauge: (name, help, labelNames = []) =>
      once(name, () => wrapGauge(new prometheus.Gauge({ name, help, labelNames: [...labelNames], registers }))),
    histogram: (name, help, labelNames = [], buckets = latencyBuckets) =>
      once(name, () =>
        wrapHistogram(
          new prometheus.Histogram({ name, help, labelNames: [...labelNames], buckets: [...buckets], registers }),
          observations,
        ),
      ),
  };
}

function wrapCounter(counter: prometheus.Counter): Counter {
  return {
    increment: (by = 1) => counter.inc(by),
    remove: (labels) => counter.remove(labels),
    labels: (labels) => {
      const bound = counter.labels(labels);
      return { increment: (by = 1) => bound.inc(by) };
    },
  };
}

function wrapGauge(gauge: prometheus.Gauge): Gauge {
  return {
    set: (value) => gauge.set(value),
    labels: (labels) => gauge.labels(labels),
    remove: (labels) => gauge.remove(labels),
  };
}

function wrapHistogram(histogram: prometheus.Histogram, observations: Observations): Histogram {
  return {
    observe: (value) => histogram.observe(value),
    labels: (labels) => {
      const bound = histogram.labels(labels);
      return { observe: (value) => observations.add(bound, value) };
    },
  };
}

/** Passes observations to prom-client in batches, which is cheaper because its code stays in the CPU cache. */
class Observations {
  readonly #histograms: BoundHistogram[] = [];
  readonly #values = new Float64Array(observationsMax);

  add(histogram: BoundHistogram, value: number): void {
    this.#values[this.#histograms.length] = value;
    if (this.#histograms.push(histogram) === observationsMax) this.count();
  }

  count(): void {
    this.#histograms.splice(0).forEach((histogram, at) => histogram.observe(this.#values[at] as number));
  }
}

/** Creates metrics that discard all values, for tests and the simulator. */
export function createSilentMetrics(): Metrics {
  const bound = { increment() {}, set() {}, observe() {} };
  const metric = { ...bound, labels: () => bound, remove() {} };
  return { counter: () => metric, gauge: () => metric, histogram: () => metric };
}
