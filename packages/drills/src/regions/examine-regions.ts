// The steps that a verdict takes in a cluster with several regions: it waits for the replication, analyses the logs of
// all regions, and reads the written items in each. verdict/build-verdict.ts calls it.
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { DrillDeps } from "../drill-deps.ts";
import { addExamples, type TraceWrites } from "../findings/add-examples.ts";
import type { Finding } from "../findings/finding.ts";
import type { Guarantee } from "../guarantees/guarantee.ts";
import type { ServiceClient } from "../load/service-client.ts";
import type { TrafficReader } from "../traffic-reader.ts";
import { tableReplacements, type Silence } from "../traffic/segments.ts";
import { writing, type Traffic } from "../traffic/traffic.ts";
import { analyseRegions, type RegionsAnalysis, type RegionsEvidence } from "./analyse-regions.ts";
import { awaitReplication } from "./await-replication.ts";
import { regionOfRouter } from "./region-access.ts";
import { regionalSegments } from "./regional-segments.ts";
import type { RegionalTables } from "./regional-tables.ts";
import { checkConvergence, checkRegionOrder } from "./replica-guarantees.ts";
import type { ReplicationLog } from "./replication-log.ts";

/** The timeout for the replication of the last writes, and for reading the items. */
const waitMsMax = 30_000;

type Seen = Omit<RegionsEvidence, "records" | "log">;

export class RegionsExamination {
  readonly #deps: DrillDeps;
  readonly #traffic: TrafficReader;
  readonly #tables: RegionalTables;
  readonly #log: ReplicationLog;
  readonly #analysis: RegionsAnalysis;

  static async open(deps: DrillDeps, traffic: TrafficReader, seen: Seen): Promise<RegionsExamination> {
    const ended = deps.clock.wallNow();
    const isDrained = await drain(deps, seen.tables);
    await traffic.read();
    return new RegionsExamination(deps, traffic, { ...logOf(traffic), isDrained, ended }, seen);
  }

  private constructor(deps: DrillDeps, traffic: TrafficReader, log: ReplicationLog, seen: Seen) {
    this.#deps = deps;
    this.#traffic = traffic;
    this.#tables = seen.tables;
    this.#log = log;
    this.#analysis = analyseRegions({ ...seen, records: [...traffic.requests], log });
  }

  get summary(): RegionsAnalysis["summary"] {
    return this.#analysis.summary;
  }

  get findings(): readonly Finding[] {
    return this.#analysis.findings;
  }

  /** Splits the requests for the detectors and the linearizability checker. */
  segmentsOf(records: readonly RequestRecord[], watchedUntil?: number): readonly Traffic[] {
    const { replication, gaps } = this.#traffic;
    const inRegion = (gap: Silence): Silence =>
      ({ ...gap, region: regionOfRouter(replication.layout, gap.router ?? "") });
    return regionalSegments({
      records, arrivals: replication.arrivals, tables: this.#tables,
      gaps: [...[...gaps, ...replication.gaps].map(inRegion), ...tableReplacements(records)],
    }, watchedUntil);
  }

  /** Like the function `addExamples`, with the states that the items' versions show. */
  addExamples(findings: readonly Finding[], segments: readonly Traffic[]): readonly Finding[] {
    const { items, traffic } = this.#analysis;
    const trace: TraceWrites = ({ table, key }, records) => records.flatMap((request) => items.createdBy(request)
      .filter(({ item }) => item.table.name === table && item.key === key)
      .map(({ before, after }) => ({ request, before, after, isCertain: true })));
    return addExamples(findings, [traffic, ...segments], trace);
  }

  async checkGuarantees(client: ServiceClient): Promise<readonly Guarantee[]> {
    const { items, traffic } = this.#analysis;
    const { isDrained, lacksArrivals } = this.#log;
    const analysed = new Set(traffic.calls.flatMap(({ attempts }) => attempts));
    const convergence = await checkConvergence(items.all, {
      client, isDrained, until: this.#deps.clock.now() + waitMsMax,
      knowsWinners: lacksArrivals.size === 0,
      drain: () => drain(this.#deps, this.#tables),
      writtenSince: async (some) => {
        await this.#traffic.read();
        const later = this.#traffic.requests.filter((each) => !analysed.has(each) && writing.test(each.operation));
        return some.filter(({ table, key }) =>
          later.some(({ tables, keys }) => tables.includes(table.name) && keys.includes(key)));
      },
    });
    return [...checkRegionOrder(items.all), ...convergence];
  }
}

async function drain({ clock, regions }: DrillDeps, tables: RegionalTables): Promise<boolean> {
  return regions !== undefined && awaitReplication(clock, regions, tables.global, clock.now() + waitMsMax);
}

function logOf(traffic: TrafficReader): Omit<ReplicationLog, "isDrained" | "ended"> {
  const { replication: { layout, arrivals, gaps, silent } } = traffic;
  const regions = layout.regions.map(({ name }) => name);
  const regionsOf = (some: readonly Silence[], routers: readonly string[]): ReadonlySet<string> =>
    new Set([...some.map(({ router = "" }) => router), ...routers].map((router) => regionOfRouter(layout, router)));
  return {
    regions, arrivals: [...arrivals], lacksArrivals: regionsOf(gaps, silent),
    lacksRequests: traffic.isFull ? new Set(regions) : regionsOf(traffic.gaps, [...traffic.silent, ...silent]),
  };
}
