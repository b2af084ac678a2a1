// An experiment with time that runs both ways. `at` is the moment shown. Up to the newest moment it only moves over the
// film; beyond, the cluster runs. An action at an earlier moment drops all that came after it, and a spare run goes on.
import { countUntil, Recording, latest } from "../recording/recording.ts";
import {
  ExperimentError, runMsMax, type Action, type Experiment, type Settings, type TimedAction,
} from "../run/experiment.ts";
import { LabRun } from "../run/lab-run.ts";
import type { Link } from "../run/link.ts";
import { describeFailure } from "../view/failures.ts";
import { Spares } from "./spares.ts";

/** The film and the spares grow with the messages, and a tab has only so much memory. */
const messagesMax = 1_000_000;
/** How far one step goes in a cluster where nothing but routine happens. */
const stepMsMax = 100;

export class Session {
  readonly settings: Settings;
  readonly recording: Recording;
  at = 0;
  /** Shared with all runs. */
  readonly #actions: TimedAction[];
  readonly #spares: Spares;
  #run: LabRun;

  static async open({ settings, actions }: Experiment): Promise<Session> {
    const experiment = { settings, actions: [...actions] };
    const recording = new Recording();
    return new Session(experiment, recording, await LabRun.start(experiment, recording));
  }

  private constructor(experiment: Experiment & { actions: TimedAction[] }, recording: Recording, run: LabRun) {
    this.settings = experiment.settings;
    this.#actions = experiment.actions;
    this.recording = recording;
    this.#run = run;
    this.#spares = new Spares(experiment);
  }

  get newest(): number {
    return this.#run.now;
  }

  /** Why time cannot go on from the moment shown, if it cannot. */
  get ending(): string | undefined {
    if (this.at < this.newest) return undefined;
    const { failure } = this.#run.world;
    if (failure !== undefined) {
      return `The cluster has stopped, because an invariant broke: ${describeFailure(failure)}.`;
    }
    if (this.newest < runMsMax && !this.#isFull()) return undefined;
    return "A run ends after 30 minutes or a million messages. Go back, or start anew.";
  }

  /** Shows a moment, or the last one reached when `shouldRest` says so. */
  async goTo(at: number, shouldRest: () => boolean = () => false): Promise<void> {
    if (at > this.newest) await this.#run.advance(Math.min(at, runMsMax), () => this.#isFull() || shouldRest());
    this.at = Math.max(0, Math.min(at, this.newest));
  }

  /** Goes forward, but not past the next of `marks`, a list of the film. Returns whether it has come to that mark. */
  async forward(until: number, marks: readonly { readonly at: number }[], shouldRest = () => false): Promise<boolean> {
    const next = countUntil(marks, this.at);
    await this.goTo(Math.min(until, marks[next]?.at ?? Infinity), () => marks.length > next || shouldRest());
    return this.at === marks[next]?.at;
  }

  async step(direction: "back" | "forward"): Promise<void> {
    const { happenings } = this.recording;
    if (direction === "forward") await this.forward(this.at + stepMsMax, happenings);
    else this.at = happenings.findLast(({ at }) => at < this.at)?.at ?? 0;
  }

  /** `passing` is told of the moments that a spare run passes on its way to the one shown. */
  async act(action: Action, passing: (moment: number) => void = () => {}): Promise<void> {
    const { at, ending } = this;
    if (ending !== undefined) throw new ExperimentError(ending);
    this.#actions.length = countUntil(this.#actions, at);
    if (at < this.newest) {
      this.#run = await this.#spares.takeAt(at, passing);
      this.recording.cutAfter(at);
      this.#run.recorder.insert(this.recording);
    }
    this.#actions.push({ ...action, at });
    await this.#run.advance(at);
  }

  /** Uses idle time to make going back quick. Returns whether there is more to do. */
  prepare(shouldRest: () => boolean): Promise<boolean> {
    const visited = this.at < this.newest ? latest(this.recording.moments, this.at) : undefined;
    return this.#spares.trail(this.#run, visited?.events ?? 0, shouldRest);
  }

  link(): Link {
    const { settings, at } = this;
    return { settings, actions: [...this.#actions], at, fingerprint: this.recording.fingerprintAt(at) };
  }

  #isFull(): boolean {
    return this.recording.messages.length >= messagesMax;
  }
}
