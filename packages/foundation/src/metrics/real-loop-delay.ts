// Measures the event loop's delay, for the gauges `nodejs_eventloop_lag_…_seconds`. Measuring wakes the process a
// hundred times a second, about half of all wake-ups of an idle node. So it starts when the metrics are first read;
// prom-client, whose gauges these replace, would measure from the start.
import { monitorEventLoopDelay, type Histogram } from "node:perf_hooks";
import { Gauge, type Registry } from "prom-client";

const resolutionMs = 10;
/** The wait for the first sample, which takes two ticks of the monitor. */
const firstSampleMs = 3 * resolutionMs;

const statistics: Readonly<Record<string, (delays: Histogram) => number>> = {
  min: (delays) => delays.min,
  max: (delays) => delays.max,
  mean: (delays) => delays.mean,
  stddev: (delays) => delays.stddev,
  p50: (delays) => delays.percentile(50),
  p90: (delays) => delays.percentile(90),
  p99: (delays) => delays.percentile(99),
};

/** Returns a function that sets the gauges to the delays since its last call. */
export function replaceLoopDelayGauges(registry: Registry): () => Promise<void> {
  const gauges = Object.entries(statistics).map(([statistic, read]) => {
    const name = `nodejs_eventloop_lag_${statistic}_seconds`;
    registry.removeSingleMetric(name);
    const help = `The ${statistic} of the event loop's delays since the last reading.`;
    return { gauge: new Gauge({ name, help, registers: [registry] }), read };
  });
  const delays = monitorEventLoopDelay({ resolution: resolutionMs });
  return async () => {
    if (delays.enable()) await new Promise((resolve) => setTimeout(resolve, firstSampleMs));
    if (delays.count === 0) return;
    for (const { gauge, read } of gauges) gauge.set(read(delays) / 1e9);
    delays.reset();
  };
}
