// Keeps the user's HTTP application running while the command drives it. It is started again at once after a `kill`
// fault, and before the next run if it has exited by itself.
import { exitText, lastLines, type ProgramSpec, type RunningProgram } from "@azimuth/harness/programs/program.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import type { ExploreDeps, ServiceRelay } from "../explore-deps.ts";
import { ExploreError, SearchStopped } from "../explore-error.ts";

export interface ServiceSpec extends ProgramSpec {
  readonly command: string;
  readonly ready: string;
  readonly relay: ServiceRelay;
  readonly stopping: Ending;
  /** Is told when a start begins, and when it has succeeded. */
  onStarting(isStarting: boolean): void;
}

const startMsMax = 120_000;
/** The processes of a killed service may hold its port for a moment. */
const releaseMsMax = 2_000;
const pollMs = 50;

export class Service {
  readonly #deps: ExploreDeps;
  readonly #spec: ServiceSpec;
  #program: RunningProgram | undefined;
  #hasExited = true;
  #restarted: Promise<void> = Promise.resolve();

  constructor(deps: ExploreDeps, spec: ServiceSpec) {
    this.#deps = deps;
    this.#spec = spec;
  }

  /** Resolves when the service responds. Throws an ExploreError if it does not start. */
  async ensureRunning(): Promise<void> {
    await this.#restarted;
    if (this.#hasExited) await this.#start();
  }

  /** If this start fails, `ensureRunning` makes another and reports its failure. */
  restart(): void {
    this.stop();
    this.#restarted = this.#start().catch(() => this.stop());
  }

  /** Resolves when no restart is in progress. */
  get settled(): Promise<void> {
    return this.#restarted;
  }

  stop(): void {
    this.#program?.signal("SIGKILL");
    this.#hasExited = true;
  }

  async #start(): Promise<void> {
    const { startProgram, statusOf } = this.#deps;
    const { command, ready, relay } = this.#spec;
    this.stop();
    await this.#program?.exit;
    // A copy that the user started has neither the cluster's endpoint nor the guard.
    if (!(await this.#waitFor(releaseMsMax, async () => (await statusOf(ready)) === undefined))) {
      throw new ExploreError(`${ready} responds although the service has not been started. Stop what listens there.`);
    }
    this.#spec.onStarting(true);
    const program = (this.#program = startProgram(this.#spec));
    this.#hasExited = false;
    void program.exit.then(() => (this.#hasExited = true));
    const isOver = await this.#waitFor(startMsMax, async () => {
      await relay.takePort();
      return this.#hasExited || ((await statusOf(ready)) ?? 500) < 500;
    });
    if (isOver && !this.#hasExited) return this.#spec.onStarting(false);
    this.stop();
    const exit = await program.exit;
    const end = isOver ? `${exitText(exit)} before ${ready} responded` : `did not respond at ${ready} in two minutes`;
    throw new ExploreError(`The service \`${command}\` ${end}.\n${lastLines(exit.output, 20)}`.trim());
  }

  async #waitFor(limitMs: number, holds: () => Promise<boolean>): Promise<boolean> {
    const { clock } = this.#deps;
    for (const limit = clock.now() + limitMs; clock.now() < limit; await sleep(clock, pollMs)) {
      const result = await holds();
      if (this.#spec.stopping.isOver) throw new SearchStopped();
      if (result) return true;
    }
    return false;
  }
}
