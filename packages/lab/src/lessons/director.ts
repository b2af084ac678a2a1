// Executes the steps of a lesson (a scripted tutorial) inside a simulation run, so that they are replayed like
// everything else when the user goes back. The lesson's texts become stops in the recording: points at which playback
// pauses. If an expectation fails, because the user has interfered or the cluster has changed, the lesson reports that
// and ends, so it never describes something that did not happen.
import { isRegionName } from "@azimuth/regions/region-names.ts";
import type { Operator } from "@azimuth/simulation/world/operator.ts";
import type { World } from "@azimuth/simulation/world/world.ts";
import { lockSpace } from "@azimuth/storage/keys/spaces.ts";
import type { Recorder } from "../recording/recorder.ts";
import type { Action, Request } from "../run/experiment.ts";
import type { Load } from "../run/load.ts";
import { tableName } from "../run/requests.ts";
import type { CallResult } from "../run/send-call.ts";
import { bytesOf, itemText } from "../view/items.ts";
import { resultOf } from "../view/words.ts";
import { clientOf, type Replica, type Scene } from "./conditions.ts";
import { parseStep, type Cast, type Lesson, type Step } from "./lesson.ts";

/**
 * The parts of a run that a lesson uses. `world` is the simulated cluster, and `operator` a client of its control
 * plane.
 */
interface Stage {
  readonly world: World;
  readonly operator: Operator;
  readonly recorder: Recorder;
  readonly load: Load;
  act(action: Action): void;
  call(client: string, zone: string, request: Request): Promise<CallResult>;
}

/** The longest that a step waits for its condition. */
const timeoutMs = 30_000;

export class Director {
  readonly #stage: Stage;
  readonly #steps: unknown[];
  readonly #responses = new Map<string, CallResult | "waiting">();
  readonly #partition: number;
  /** The version of the partition's range at the start. */
  readonly #epoch: number;
  readonly #cast: Cast;
  #current: { readonly step: Step; readonly since: number } | undefined;
  #isAsleep = false;

  constructor(lesson: Lesson, stage: Stage) {
    this.#stage = stage;
    this.#steps = [...lesson.steps];
    this.#partition = this.#partitions()[0] ?? 0;
    this.#epoch = stage.operator.map().partitions.find(({ partition }) => partition === this.#partition)?.epoch ?? 0;
    const [A = 1, B = 2, C = 3] = this.#nodesLeaderFirst();
    this.#cast = { A, B, C, leader: A, partition: this.#partition };
  }

  /** Takes all steps that can be taken now; returns whether there was one. */
  proceed(): boolean {
    const now = this.#stage.world.now();
    const before = this.#steps.length;
    while (this.#steps.length > 0 && !this.#isAsleep) {
      this.#current ??= {
        step: parseStep(this.#steps[0], { ...this.#cast, leader: this.#nodesLeaderFirst()[0] ?? 1 }), since: now,
      };
      const { step, since } = this.#current;
      if (step.kind === "until" && now - since < timeoutMs && !step.holds(this.#scene())) break;
      this.#current = undefined;
      this.#steps.shift();
      this.#take(step);
    }
    return this.#steps.length < before;
  }

  #take(step: Step): void {
    const stage = this.#stage;
    switch (step.kind) {
      case "say": case "ask":
        stage.recorder.stop({ ...step, kind: this.#steps.length === 0 ? "end" : step.kind });
        // The next step must not be visible at this stop.
        return this.#sleep(0.25);
      case "wait":
        return this.#sleep(step.ms);
      case "until": case "expect": {
        if (step.holds(this.#scene())) return undefined;
        this.#steps.length = 0;
        const text = `The lesson expected "${step.text}", but ${this.#foundInsteadOf(step.text)}.`;
        return stage.recorder.stop({ kind: "diverged", text, speed: 1, show: [], highlight: [] });
      }
      case "act": {
        const { action, client = "" } = step;
        if (action.kind !== "request") return stage.act(action);
        this.#responses.set(client, "waiting");
        void stage.call(client, action.zone, action).then((response) => this.#responses.set(client, response));
      }
    }
  }

  #foundInsteadOf(condition: string): string {
    const client = clientOf(condition) ?? "";
    const response = this.#responses.get(client);
    if (response === undefined) return "this run has taken a different course";
    if (response === "waiting") return `${client} is still waiting`;
    return `${client}'s call has ended with ${response.outcome}: ${response.error || resultOf(response)}`;
  }

  #sleep(ms: number): void {
    this.#isAsleep = true;
    this.#stage.world.wake(ms, () => (this.#isAsleep = false));
  }

  #scene(): Scene {
    const replicas = new Map<string, Replica>();
    for (const [name, { life }] of this.#stage.world.nodes) {
      life?.node.visitReplicas((status, partition) => {
        if (status.group !== this.#partition) return;
        const stored = life.logStore.group(status.group)?.lastIndex() ?? 0;
        const hasSplit = (partition?.descriptor.epoch ?? 0) > this.#epoch;
        replicas.set(name, { ...status, stored, hasSplit, queued: partition?.statistics.queued ?? 0 });
      });
    }
    const { load: { throttled }, recorder: { snapshotChunks } } = this.#stage;
    const regionItems = [...this.#stage.recorder.regionItems?.current.values() ?? []];
    const storedIn = (region: string): readonly string[] => regionItems
      .filter((item) => item.region === region && item.value !== undefined)
      .map(({ name, value }) => `${name} = ${value}`);
    return {
      replicas, responses: this.#responses, partitions: this.#partitions().length, throttled, snapshotChunks,
      regionItems,
      storedOn: (place) => (isRegionName(place) ? storedIn(place) : this.#storedOn(place)),
    };
  }

  #storedOn(node: string): readonly string[] {
    const { operator, recorder } = this.#stage;
    return [...recorder.itemsByNode.get(node)?.valueByKey ?? []].map(([key, stored]) => {
      if (key.charCodeAt(0) === lockSpace) return `a lock on ${itemText(operator.map().tables, bytesOf(key)).name}`;
      const { name, value } = itemText(operator.map().tables, bytesOf(key), bytesOf(stored));
      return `${name} = ${value}`;
    });
  }

  #partitions(): readonly number[] {
    const { tables, partitions } = this.#stage.operator.map();
    const table = tables.find(({ name }) => name === tableName);
    return partitions.filter(({ tableId }) => tableId === table?.tableId).map(({ partition }) => partition);
  }

  /** Returns the nodes with the leader first. Of two leaders, the one with the later term comes first. */
  #nodesLeaderFirst(): readonly number[] {
    return [...this.#scene().replicas]
      .map(([name, { role, term }]) =>
        ({ node: Number(name.slice("node-".length)), rank: role === "leader" ? term : 0 }))
      .toSorted((one, other) => other.rank - one.rank).map(({ node }) => node);
  }
}
