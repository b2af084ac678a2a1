// The part of PromQL that the panels and alerts use. A query is built once, and can be both printed for Prometheus and
// evaluated by the console. deploy/test/prometheus.test.ts compares the results of the two.
//
// Every aggregation and match also uses the label `region`, because process names repeat in each region.
import { formatLabels, pickLabels, type Sample } from "./samples.ts";

export interface Query {
  /** The names of the metrics that it reads. */
  readonly metrics: readonly string[];
  /** Returns the PromQL. `scope` has further label matchers for every metric. */
  text(scope?: string): string;
  /** Returns the result at the time of the last scrape. The scrapes are in order, and within `rateWindowMs` of it. */
  evaluate(scrapes: readonly Scrape[]): readonly Sample[];
}

export interface Scrape {
  /** The time in milliseconds. */
  readonly at: number;
  readonly samplesByName: ReadonlyMap<string, readonly Sample[]>;
}

export const scrapeIntervalMs = 5_000;
export const rateWindowMs = 20_000;

/** For each label, the value that it must have, or a list of words of which it must be one. */
export type Matchers = Readonly<Record<string, string | readonly string[]>>;

export function metric(name: string, wanted: Matchers = {}): Query {
  const conditions = Object.entries(wanted);
  const matches = ({ labels }: Sample) =>
    conditions.every(([label, value]) =>
      typeof value === "string" ? labels[label] === value : value.includes(labels[label] ?? ""),
    );
  const texts = conditions.map(([label, value]) =>
    typeof value === "string" ? formatLabels({ [label]: value }) : `${label}=~"${value.join("|")}"`,
  );
  return {
    metrics: [name],
    text(scope = "") {
      const matchers = [...texts, scope].filter((part) => part !== "");
      return matchers.length === 0 ? name : `${name}{${matchers.join(",")}}`;
    },
    evaluate: (scrapes) => scrapes.at(-1)?.samplesByName.get(name)?.filter(matches) ?? [],
  };
}

/** Returns a counter's increase per second. */
export function rate(name: string, wanted: Matchers = {}): Query {
  const counter = metric(name, wanted);
  return {
    metrics: [name],
    text: (scope) => `rate(${counter.text(scope)}[${rateWindowMs / 1000}s])`,
    evaluate(scrapes) {
      const points = scrapes.flatMap((scrape) => counter.evaluate([scrape]).map((one) => ({ ...one, at: scrape.at })));
      return [...Map.groupBy(points, ({ labels }) => formatLabels(labels)).values()]
        .filter((series) => series.length > 1)
        .map((series) => ({ labels: series[0]!.labels, value: extrapolatedRate(series, scrapes.at(-1)!.at) }));
    },
  };
}

/** Like Prometheus, it allows for restarts, and extends a series to each end of the window that it nearly reaches. */
function extrapolatedRate(points: readonly { readonly at: number; readonly value: number }[], now: number): number {
  const [first, last] = [points[0]!, points.at(-1)!];
  let increase = 0;
  let previous = first.value;
  for (const { value } of points) {
    increase += value < previous ? value : value - previous;
    previous = value;
  }
  if (increase === 0) return 0;
  const sampledMs = last.at - first.at;
  const stepMs = sampledMs / (points.length - 1);
  const extension = (gapMs: number): number => (gapMs < 1.1 * stepMs ? gapMs : stepMs / 2);
  const sinceZeroMs = (sampledMs * first.value) / increase;
  const beforeMs = Math.min(extension(first.at - (now - rateWindowMs)), sinceZeroMs);
  return (increase * (beforeMs + sampledMs + extension(now - last.at))) / sampledMs / (rateWindowMs / 1000);
}

const reducers = { sum: (one: number, other: number) => one + other, min: Math.min, max: Math.max };

export function aggregate(operator: keyof typeof reducers, by: readonly string[], query: Query): Query {
  const names = ["region", ...by];
  return derive(
    query,
    (text) => `${operator} by (${names.join(", ")}) (${text})`,
    (samples) =>
      reduceGroups(samples, names, (group) =>
        group.map(({ value }) => value).reduce((one, other) => reducers[operator](one, other)),
      ),
  );
}

/** Returns the rate of a histogram's observations up to `bound`, which is that of a bucket or Infinity. */
export function rateUpTo(bound: number, histogram: string, wanted: Matchers): Query {
  const le = bound === Infinity ? "+Inf" : String(bound);
  return { ...rate(`${histogram}_bucket`, { ...wanted, le }), metrics: [histogram] };
}

/** Returns a quantile of a histogram's recent observations. */
export function quantile(share: number, by: readonly string[], histogram: string): Query {
  const buckets = aggregate("sum", [...by, "le"], rate(`${histogram}_bucket`));
  const quantiles = derive(
    buckets,
    (text) => `histogram_quantile(${share}, ${text})`,
    (samples) => reduceGroups(samples, ["region", ...by], (group) => interpolate(share, group)),
  );
  // Without observations the quantile is NaN, which the comparison removes.
  return above({ ...quantiles, metrics: [histogram] }, 0);
}

function interpolate(share: number, samples: readonly Sample[]): number {
  const buckets = samples
    .map(({ labels: { le }, value }) => ({ bound: le === "+Inf" ? Infinity : Number(le), count: value }))
    .toSorted((one, other) => one.bound - other.bound);
  const rank = share * buckets.at(-1)!.count;
  const position = buckets.findIndex(({ count }) => count >= rank);
  const [lower = { bound: 0, count: 0 }, upper] = [buckets[position - 1], buckets[position]];
  if (upper === undefined || upper.bound === Infinity) return lower.bound;
  return lower.bound + ((upper.bound - lower.bound) * (rank - lower.count)) / (upper.count - lower.count);
}

/** Keeps the samples above a limit. */
export function above(query: Query, limit: number): Query {
  return derive(
    query,
    (text) => `(${text} > ${limit})`,
    (samples) => samples.filter(({ value }) => value > limit),
  );
}

/** Keeps the samples that exceed a multiple of the median of their region by more than a margin. */
export function outliers(query: Query, { factor, margin }: Readonly<Record<"factor" | "margin", number>>): Query {
  const print = (text: string): string =>
    `(${text} > on (region) group_left () (${factor} * quantile by (region) (0.5, ${text}) + ${margin}))`;
  return derive(query, print, (samples) =>
    [...Map.groupBy(samples, ({ labels }) => labels["region"]).values()].flatMap((group) => {
      const sorted = group.map(({ value }) => value).toSorted((one, other) => one - other);
      const median = (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
      return group.filter(({ value }) => value > factor * median + margin);
    }),
  );
}

export function equalTo(query: Query, wanted: number): Query {
  return derive(
    query,
    (text) => `(${text} == ${wanted})`,
    (all) => all.filter(({ value }) => value === wanted),
  );
}

export function copyLabel(query: Query, { from, to }: { readonly from: string; readonly to: string }): Query {
  return derive(
    query,
    (text) => `label_replace(${text}, "${to}", "$1", "${from}", "(.*)")`,
    (samples) => samples.map(({ labels, value }) => ({ labels: { ...labels, [to]: labels[from] ?? "" }, value })),
  );
}

const operations = {
  "+": reducers.sum,
  "-": (one: number, other: number) => one - other,
  "/": (one: number, other: number) => one / other,
};

/** Calculates with the samples that have the same labels on both sides. */
export function calculate(left: Query, operator: keyof typeof operations, right: Query): Query {
  return combine(left, operator, right, (ofLeft, ofRight) => {
    const valueBySeries = new Map(ofRight.map(({ labels, value }) => [formatLabels(labels), value]));
    return ofLeft.flatMap(({ labels, value }) => {
      const other = valueBySeries.get(formatLabels(labels));
      return other === undefined ? [] : [{ labels, value: operations[operator](value, other) }];
    });
  });
}

/** Returns the samples of `left`, and those of `right` that have other labels. */
export function or(left: Query, right: Query): Query {
  return combine(left, "or", right, (ofLeft, ofRight) => {
    const taken = new Set(ofLeft.map(({ labels }) => formatLabels(labels)));
    return [...ofLeft, ...ofRight.filter(({ labels }) => !taken.has(formatLabels(labels)))];
  });
}

/** Keeps the samples of `left` whose value of the label also occurs in `right`. */
export function andOn(left: Query, label: string, right: Query): Query {
  const keyOf = ({ labels }: Sample): string => formatLabels(pickLabels(labels, ["region", label]));
  return combine(left, `and on (region, ${label})`, right, (ofLeft, ofRight) => {
    const present = new Set(ofRight.map(keyOf));
    return ofLeft.filter((sample) => present.has(keyOf(sample)));
  });
}

type Samples = readonly Sample[];

function derive(query: Query, print: (text: string) => string, apply: (samples: Samples) => Samples): Query {
  return {
    metrics: query.metrics,
    text: (scope) => print(query.text(scope)),
    evaluate: (scrapes) => apply(query.evaluate(scrapes)),
  };
}

function combine(left: Query, operator: string, right: Query, apply: (a: Samples, b: Samples) => Samples): Query {
  return {
    metrics: [...left.metrics, ...right.metrics],
    text: (scope) => `(${left.text(scope)} ${operator} ${right.text(scope)})`,
    evaluate: (scrapes) => apply(left.evaluate(scrapes), right.evaluate(scrapes)),
  };
}

function reduceGroups(samples: Samples, names: readonly string[], reduce: (group: Samples) => number): Samples {
  const groups = Map.groupBy(samples, ({ labels }) => formatLabels(pickLabels(labels, names)));
  return [...groups.values()].map((group) => ({ labels: pickLabels(group[0]!.labels, names), value: reduce(group) }));
}
