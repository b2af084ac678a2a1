// The open observations of the control API (tools/drills, observation.ts), by their IDs. An observation records
// traffic and faults until a test asks for its verdict: whether they show a bug. A test that crashes never asks for its
// verdict, so the oldest observation is closed when there are too many.
import { adminDepsOfCluster, type ReachableCluster } from "@azimuth/drills/run/cluster-deps.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import type { Observation } from "@azimuth/drills/run/observation.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import type { DrillManagerDeps } from "../drill-manager.ts";
import type { ServiceAccess } from "../service-access.ts";
import { ControlError } from "./control-error.ts";
import { readExpectations } from "./drill-document.ts";

export interface ObservationsDeps extends DrillManagerDeps {
  readonly access: ServiceAccess;
  readonly status: () => Promise<ClusterStatus>;
}

interface VerdictRequest {
  readonly id: string;
  readonly expect?: unknown;
  readonly ignore?: unknown;
}

const openMax = 8;

export class Observations {
  readonly #deps: ObservationsDeps;
  readonly #cluster: ReachableCluster;
  readonly #openById = new Map<string, Observation>();

  constructor(deps: ObservationsDeps, cluster: ReachableCluster) {
    this.#deps = deps;
    this.#cluster = cluster;
  }

  /** The open observations, oldest first. */
  get all(): readonly Observation[] {
    for (const [id, observation] of this.#openById) if (observation.isExpired) this.#close(id);
    return [...this.#openById.values()];
  }

  /** Returns the ID of the new observation. */
  async open({ name = "Test", seed }: { readonly name?: string; readonly seed?: number }): Promise<string> {
    const { Observation } = await import("@azimuth/drills/run/observation.ts");
    const deps = adminDepsOfCluster({ ...this.#deps, runCommand: undefined }, this.#cluster);
    const observation = new Observation(deps, { name, seed });
    const problems = await observation.begin();
    if (problems.length > 0) throw new ControlError(503, `The observation cannot begin. ${problems.join(" ")}`);
    const id = Buffer.from(this.#deps.random.bytes(8)).toString("hex");
    this.#openById.set(id, observation);
    const [oldest = ""] = this.#openById.keys();
    if (this.#openById.size > openMax) this.#close(oldest);
    return id;
  }

  find(id: string): Observation {
    const observation = this.#openById.get(id);
    if (observation !== undefined && !observation.isExpired) return observation;
    throw new ControlError(
      404,
      `There is no open observation ${JSON.stringify(id)}. An observation ends with its ` +
        `verdict, after an hour, or when ${openMax} newer ones are open.`,
    );
  }

  async verdict({ id, expect, ignore }: VerdictRequest): Promise<DrillVerdict> {
    const expectations = await readExpectations(expect, ignore);
    const observation = this.find(id);
    this.#close(id);
    const { access, status } = this.#deps;
    const verdict = await this.around(() => observation.verdict(expectations, async () => access.open(await status())));
    if (typeof verdict === "string") throw new ControlError(503, verdict);
    return verdict;
  }

  delete(id: string): void {
    this.find(id);
    this.#close(id);
  }

  /** Runs a change of faults, and lets every open observation note the active faults before and after it. */
  async around<Result>(change: () => Promise<Result>): Promise<Result> {
    const poll = () => Promise.all(this.all.map((observation) => observation.pollFaults()));
    await poll();
    const result = await change();
    await poll();
    return result;
  }

  #close(id: string): void {
    this.#openById.get(id)?.close();
    this.#openById.delete(id);
  }
}
