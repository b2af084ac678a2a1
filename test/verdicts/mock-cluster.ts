// A cluster on a manual clock, as its clients see it over HTTP: a host agent, a router in each region, and the part of
// DynamoDB and CloudWatch that drills call. A fault is listed and ends on time, but has no effect of its own, because
// the tests plant all damage themselves.
import assert from "node:assert/strict";
import { setImmediate as turn } from "node:timers/promises";
import { depsOfCluster, type ReachableCluster } from "@azimuth/drills/run/cluster-deps.ts";
import type { DrillDeps } from "@azimuth/drills/run/drill-deps.ts";
import { nameOf } from "@azimuth/faults/fault-names.ts";
import type { CurrentFault, FaultSpec } from "@azimuth/faults/fault.ts";
import { deserializeRecord, serializeRecord } from "@azimuth/faults/legacy-names.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { FetchJson, FetchOptions } from "@azimuth/operator/http.ts";
import { sendFault } from "@azimuth/operator/send-fault.ts";
import type { Service } from "@azimuth/operator/signed-client.ts";
import { MockDatabase, regionNames, type Document } from "./mock-database.ts";
import type { Cell } from "./matrix.ts";

const zones = [1, 2, 3];
const healingMs = 500;
const runMsMax = 600_000;

export class MockCluster {
  readonly clock = new ManualClock();
  readonly random = createSeededRandom(1);
  readonly database: MockDatabase;
  readonly members: ReachableCluster;
  readonly service: Service;
  readonly #faults: (CurrentFault & { until: number })[] = [];

  constructor({ hasRegions = false } = {}) {
    const regions = regionNames.slice(0, hasRegions ? 2 : 1);
    const credentials = { accessKeyId: "a", secretAccessKey: "the-secret-key" };
    // Only a signature names the region of a request.
    this.service = { endpoint: "http://endpoint.test", region: regionNames[0], credentials, isAnonymous: !hasRegions };
    this.database = new MockDatabase(this.clock, regions);
    this.members = {
      cluster: "matrix",
      agents: ["agent.test"],
      nodes: zones.map((at) => ({ name: `node-${at}`, zone: `az-${at}`, http: `node-${at}.test` })),
      routers: regions.map((region) => ({ name: routerOf(region), zone: "az-1", http: `${region}.test` })),
      ...(hasRegions && { regions: regions.map((name) => ({ name, endpoint: this.service.endpoint })) }),
    };
  }

  /** The present time, relative to the first fault. It is undefined while the drill heals that fault. */
  get period(): Exclude<Cell["time"], "always"> | undefined {
    const [first] = this.#faults;
    if (first === undefined) return "before";
    const sinceEndMs = this.clock.wallNow() - first.until;
    return sinceEndMs < 0 ? "during" : sinceEndMs > healingMs ? "after" : undefined;
  }

  /** The dependencies that the command line gives a drill. */
  get deps(): DrillDeps {
    const { clock, random, fetchJson } = this;
    return depsOfCluster({ clock, random, fetchJson, runCommand: undefined }, this.members, this.service);
  }

  /** Injects a fault as `azimuth fault` does. */
  async inject(fault: FaultSpec): Promise<void> {
    const deps = { fetchJson: this.fetchJson, status: () => assert.fail("no leader is needed") };
    assert.equal((await sendFault(deps, { ...this.members, timeoutMs: 1_000 }, fault)).status, 200);
  }

  /** Advances the clock in steps until the work has ended. */
  async until<Result>(work: Promise<Result>, stepMs: number): Promise<Result> {
    const state = { isOver: false };
    const ended = work.finally(() => (state.isOver = true));
    ended.catch(() => {});
    for (await turn(); !state.isOver; await turn()) {
      assert.ok(this.clock.now() < runMsMax, "The drill does not end.");
      this.clock.advance(stepMs);
    }
    return ended;
  }

  readonly fetchJson: FetchJson = async (url, options) => {
    const { hostname, pathname, searchParams } = new URL(url);
    const host = hostname.replace(/\.test$/, "");
    if (host === "endpoint") return { kind: "reply", ...this.database.serve(options) };
    const body =
      host === "agent"
        ? this.#serveAgent(pathname, options)
        : this.#serveProcess(host, pathname, Number(searchParams.get("after")));
    return { kind: "reply", status: body === undefined ? 404 : 200, body: body ?? {} };
  };

  #serveAgent(path: string, { method, body }: FetchOptions): object | undefined {
    const now = this.clock.wallNow();
    const active = this.#faults.filter(({ until }) => until > now);
    if (path === "/faults" && method === "POST") {
      const { forMs = runMsMax, leaseMs: _lease, processes, ...sent } = body as Document;
      const { fault } = deserializeRecord<CurrentFault>({ fault: sent } as never);
      const added = {
        id: nameOf(fault),
        fault,
        processes: processes ?? [fault.target],
        since: now,
        until: now + forMs,
      };
      this.#faults.push(added);
      return { faults: [serializeRecord(added)] };
    }
    switch (path) {
      case "/heal":
        for (const fault of active) fault.until = now;
        return { faults: active.map(serializeRecord) };
      case "/faults":
        return { faults: active.map(serializeRecord) };
      case "/faults/ended": {
        const ended = this.#faults.filter(({ until }) => until <= now);
        return { now, faults: ended.map(({ until, ...fault }) => serializeRecord({ ...fault, ended: until })) };
      }
      case "/claim":
      case "/processes":
        return {};
      default:
        return undefined;
    }
  }

  /** The host of a router is its region. */
  #serveProcess(host: string, path: string, after: number): object | undefined {
    if (path === "/status") return {};
    const region = this.database.regions.get(host);
    if (region === undefined) return undefined;
    const { requests, arrivals } = region;
    const page = { router: routerOf(host), region: host, run: "1", now: this.clock.wallNow(), missed: 0 };
    switch (path) {
      case "/requests":
        return { ...page, detail: "full", requests: requests.slice(after), newest: requests.length, pending: [] };
      case "/replication/arrivals":
        return { ...page, arrivals: arrivals.slice(after), newest: arrivals.length };
      case "/replication":
        return { ...page, backlogs: this.database.backlogsOf(host) };
      default:
        return undefined;
    }
  }
}

function routerOf(region: string): string {
  return region === regionNames[0] ? "router-1" : `${region}/router-1`;
}
