// A service that stores orders and lists products, and the damage that can be planted in its requests. The instances
// are functions, while their supervision, the health checks and the load balancer's choice are the real ones.
import type { ProgramExit } from "@azimuth/harness/programs/program.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import type { Deployment, DeploymentRequest } from "@azimuth/zonal-service/deployment.ts";
import { Fleet } from "@azimuth/zonal-service/instances/fleet.ts";
import type { HttpMessage, HttpOutcome } from "@azimuth/zonal-service/traffic/exchange.ts";
import type { Cell } from "./matrix.ts";
import type { MockCluster } from "./mock-cluster.ts";
import { TableName, type Attempt } from "./mock-database.ts";

export type RequestDamage =
  | "fails"
  | "is slow"
  | "hangs"
  | "is not stored"
  | "hides an error"
  | "crashes"
  | "fails health checks";

export interface PlantedRequests {
  readonly damage: RequestDamage;
  readonly cell: Cell | undefined;
}

/** One key has less than the 5% of the requests that make a steady state unhealthy, and one partition has a third. */
const keyCount = 30;
/** A health check has no key, so the extent is a number of instances. */
const instancesByExtent = { key: 1, partition: 2, all: 3 } as const;

const methodByDamage: Partial<Record<RequestDamage, string>> = { "is not stored": "PUT", "hides an error": "GET" };

type Response = Pick<HttpOutcome, "status" | "failure" | "body">;

export class PlantedService {
  readonly #cluster: MockCluster;
  readonly #planted: PlantedRequests;
  readonly #request: DeploymentRequest;
  readonly #fleet: Fleet;
  readonly #exitByInstance = new Map<string, (code: number | null) => void>();
  #count = 0;

  constructor(cluster: MockCluster, planted: PlantedRequests, request: DeploymentRequest) {
    this.#cluster = cluster;
    this.#planted = planted;
    this.#request = request;
    const { service, placements, evidence, report } = request;
    const launch = async ({ name }: { readonly name: string }) => this.#launch(name);
    const check = async (name: string) => this.#checkHealth(name);
    this.#fleet = new Fleet({ clock: cluster.clock, evidence, report, launch, check }, service, placements);
  }

  get deployment(): Deployment {
    const fleet = this.#fleet;
    return {
      url: "http://balancer.test",
      environment: {},
      readCpu: () => ({ busyMs: 0, totalMs: 0 }),
      start: (ending) => fleet.start(ending),
      inject: (fault) => fleet.inject(fault),
      close: () => fleet.close(),
      instances: () => fleet.results,
      statuses: () => fleet.statuses,
      startProgram: () => this.#launch("program"),
      send: async (message, timeoutMs) => {
        const route = fleet.balancerOf().route(message.instance);
        if (route === undefined) return { instance: null, status: 503, failure: "no instance", headers: {}, body: "" };
        const response = await this.#serve(route.target, message, timeoutMs).finally(route.release);
        return { instance: route.target, headers: {}, ...response };
      },
    };
  }

  #launch(name: string) {
    const { promise: exit, resolve } = Promise.withResolvers<ProgramExit>();
    const end = (code: number | null): void => {
      if (this.#exitByInstance.get(name) === end) this.#exitByInstance.delete(name);
      resolve({ code, signal: code === null ? "SIGKILL" : null, stdout: "", output: "" });
    };
    this.#exitByInstance.set(name, end);
    return { exit, signal: () => end(null) };
  }

  #checkHealth(name: string) {
    const { damage, cell } = this.#planted;
    if (!this.#exitByInstance.has(name)) return { reason: "closed", text: "it got no response" } as const;
    const isInExtent = cell !== undefined && Number(name.at(-1)) <= instancesByExtent[cell.extent];
    // An instance that never becomes ready would end the drill before it has begun.
    const isFailing = damage === "fails health checks" && isInExtent && this.#isDamagedNow && this.#count > 0;
    return isFailing ? ({ reason: "status", text: "GET /health got HTTP 500" } as const) : undefined;
  }

  get #isDamagedNow(): boolean {
    const time = this.#planted.cell?.time;
    return time === "always" || time === this.#cluster.period;
  }

  /** The second bug is always present. It makes slow requests fail too, and otherwise affects another key. */
  #nextDamages(method: string): readonly RequestDamage[] {
    const { damage, cell } = this.#planted;
    // Damage of one route counts that route's requests, so that the random mix of routes cannot spare it.
    const only = methodByDamage[damage];
    if ((only ?? method) !== method) return [];
    const key = (this.#count++ * (only === undefined ? 1 : 2)) % keyCount;
    if (cell === undefined) return [];
    const isInExtent = cell.extent === "all" || (cell.extent === "key" ? key === 0 : key % 3 === 0);
    const hasSecondBug = cell.company === "second bug" && key === (damage === "is slow" ? 0 : keyCount / 2 + 1);
    return [
      ...(isInExtent && this.#isDamagedNow ? [damage] : []),
      ...(hasSecondBug ? [damage === "fails" || damage === "hangs" ? ("is slow" as const) : ("fails" as const)] : []),
    ];
  }

  async #serve(instance: string, { method, path }: HttpMessage, timeoutMs: number): Promise<Response> {
    const damages = this.#nextDamages(method);
    const has = (damage: RequestDamage): boolean => damages.includes(damage);
    const respond = (status: number, body: object): Response => ({ status, failure: null, body: JSON.stringify(body) });
    if (has("crashes")) this.#exitByInstance.get(instance)?.(1);
    if (!this.#exitByInstance.has(instance)) return { status: 502, failure: "bad gateway", body: "" };
    if (has("hangs") || has("is slow")) await sleep(this.#cluster.clock, has("hangs") ? timeoutMs : 1_200);
    if (has("hangs")) return { status: 0, failure: "timeout", body: "" };
    if (has("fails")) return respond(500, {});
    const id = { S: path.split("/").at(-1) };
    if (method === "PUT") {
      if (!has("is not stored")) this.#call(instance, { operation: "PutItem", input: { TableName, Item: { id } } });
      return respond(200, { isStored: true });
    }
    const error = has("hides an error") && { status: 500, error: "InternalServerError" };
    this.#call(instance, { operation: "GetItem", input: { TableName, Key: { id }, ConsistentRead: true }, ...error });
    return respond(200, error ? [] : ["tea", "rice", "salt"]);
  }

  #call(instance: string, attempt: Attempt): void {
    const { operation, status = 200, error = null } = attempt;
    const { evidence } = this.#request;
    evidence.addCall({ instance, began: evidence.now(), ended: evidence.now(), status, error, operation });
    this.#cluster.database.execute({ ...attempt, client: `key host ${instance} sdk` });
  }
}
