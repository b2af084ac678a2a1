// One run of an experiment: a simulated cluster that moves forward only, and carries out each action at its moment.
//
// The invariant that links and going back rest on: what happens depends on the experiment alone, not on the portions
// in which `advance` is called, nor on whether a film is made. So advancing adds no event of its own, an action comes
// after all events of its moment, and the run rests only between two moments.
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { DrillFaults, type InjectedFault } from "@azimuth/simulation/faults/drill-faults.ts";
import { Invariants } from "@azimuth/simulation/judges/invariants.ts";
import { drainMicrotasks } from "@azimuth/simulation/world/drain-microtasks.ts";
import type { Operator } from "@azimuth/simulation/world/operator.ts";
import type { World } from "@azimuth/simulation/world/world.ts";
import { switchBugOn } from "../bugs/plant.ts";
import { Recorder } from "../recording/recorder.ts";
import type { Recording } from "../recording/recording.ts";
import { Director } from "../lessons/director.ts";
import { parseLesson } from "../lessons/lesson.ts";
import type { Action, Experiment, Request } from "./experiment.ts";
import { startWorld } from "./lab-world.ts";
import { Load } from "./load.ts";
import { routerFor, sendCall, type Answer } from "./send-call.ts";

const inspectEveryMs = 250;
/** A failed sync is over at once; it is listed for this long. */
const failedSyncMs = 1000;

export class LabRun {
  readonly world: World;
  readonly operator: Operator;
  readonly recorder: Recorder;
  readonly load: Load;
  /** Everything up to and including this moment has happened. */
  now = 0;
  readonly #experiment: Experiment;
  readonly #origin: number;
  readonly #wished: DrillFaults;
  readonly #faultsByName = new Map<string, InjectedFault & Readonly<Record<"fault" | "wish", FaultSpec>>>();
  readonly #invariants = new Invariants();
  readonly #director: Director | undefined;
  #actionsDone = 0;
  #inspectAt = 0;

  /** The experiment's actions may be changed later, as far as the run has not come to them. */
  static async start(experiment: Experiment, recording?: Recording): Promise<LabRun> {
    switchBugOn(undefined);
    const { world, operator } = await startWorld(experiment.settings);
    const run = new LabRun(experiment, world, operator);
    if (recording !== undefined) run.recorder.insert(recording);
    await run.advance(0);
    return run;
  }

  private constructor(experiment: Experiment, world: World, operator: Operator) {
    this.#experiment = experiment;
    this.world = world;
    this.operator = operator;
    this.#origin = world.now();
    this.recorder = new Recorder(world, operator, () => this.now);
    this.#wished = new DrillFaults(world, world.random.split("wished-faults"));
    this.load = new Load(world, world.random.split("load"), (...call) => this.call(...call));
    const { lesson } = experiment.settings;
    this.#director = lesson === undefined ? undefined : new Director(parseLesson(lesson), this);
    // The first moment, at which a lesson begins.
    world.wake(0, () => {});
  }

  /** Runs up to `until`, or to an earlier moment at which `shouldRest` says so or an invariant breaks. */
  async advance(until: number, shouldRest: () => boolean = () => false): Promise<void> {
    const { time } = this.world;
    switchBugOn(this.#experiment.settings.bug);
    while (this.world.failure === undefined) {
      const action = this.#experiment.actions[this.#actionsDone];
      const eventAt = (time.nextAt() ?? Infinity) - this.#origin;
      const next = Math.min(eventAt, action?.at ?? Infinity);
      if (next > this.now && shouldRest()) return;
      this.now = Math.max(this.now, Math.min(next, until));
      if (next > until) return;
      if (action !== undefined && action.at < eventAt) {
        this.#actionsDone++;
        time.at(this.#origin + action.at, () => this.act(action));
      }
      this.#endOnError(() => {
        do time.step();
        while (time.nextAt() === time.now() && this.world.failure === undefined);
      });
      await drainMicrotasks();
      if (this.#director?.proceed() === true) await drainMicrotasks();
      this.#maybeInspect();
      this.recorder.shoot();
    }
  }

  act(action: Action): void {
    switch (action.kind) {
      case "request":
        return void this.call("you", action.zone, action);
      case "load": {
        const { load, perSecond } = action;
        this.recorder.note("action", perSecond === 0 ? "The load ends"
          : `A load begins: ${load}, ${perSecond} a second`);
        return this.load.set(load, perSecond);
      }
      case "fault":
        return this.#strike(action.fault);
      case "heal":
        return this.#heal(action.name);
      case "split":
        this.recorder.note("action", `The control plane is asked to split P${action.partition}`);
        return this.operator.send({ operation: "StartSplit", partition: action.partition }, (outcome) => {
          if (outcome?.refused !== undefined) this.recorder.note("action", `No split: ${outcome.refused.type}`);
        });
    }
  }

  async call(client: string, zone: string, request: Request): Promise<Answer> {
    const router = routerFor(this.world, zone);
    const id = this.recorder.callBegins({ client, zone, router, request });
    const answer = await sendCall(this.world, router, request, `call-${id}`);
    this.recorder.callEnds(id, answer);
    return answer;
  }

  #strike(wish: FaultSpec): void {
    // A fault is known by its node, or killing the next leader would bring the last one back.
    const fault = wish.target === undefined ? wish : { ...wish, target: this.#wished.placeNow(wish.target) };
    const name = nameOf(fault);
    this.#faultsByName.get(name)?.end();
    const changed = (kind: "fault" | "healed", text: string): void => {
      this.recorder.note(kind, text);
      this.recorder.faultsAre([...this.#faultsByName.values()].map((one) => ({ fault: one.fault, names: one.names })));
    };
    const struck = this.#wished.strike(fault.kind === "failed-sync" ? { ...fault, forMs: failedSyncMs } : fault, () => {
      this.#faultsByName.delete(name);
      changed("healed", `Healed: ${name}`);
    });
    if (struck === undefined) return this.recorder.note("action", `"${nameOf(wish)}" finds no process to strike`);
    this.#faultsByName.set(name, { ...struck, fault, wish });
    changed("fault", describeFault(fault));
  }

  #heal(wanted: string): void {
    const named = [...this.#faultsByName].filter(([name, { wish }]) => ["all", name, nameOf(wish)].includes(wanted));
    for (const [, { end }] of named) end();
    if (named.length === 0 && wanted !== "all") this.recorder.note("action", `There is no fault "${wanted}" to heal`);
  }

  #maybeInspect(): void {
    if (this.now < this.#inspectAt) return;
    this.#inspectAt = this.now + inspectEveryMs;
    this.#endOnError(() => this.#invariants.inspect(this.world));
  }

  /** An error ends this run and not the worker, so the reader can still go back, judge and copy the link. */
  #endOnError(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.world.failure ??= error as Error;
    }
  }
}
