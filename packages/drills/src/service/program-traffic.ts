// Runs the user's own load generator, such as k6, against the load balancer, and records its requests as the load
// balancer saw them.
import type { Clock } from "@azimuth/foundation/clock.ts";
import {
  commandText, exitText, lastLines, type ProgramExit, type RunningProgram,
} from "@azimuth/harness/programs/program.ts";
import { Ending, sleep } from "@azimuth/harness/sleep.ts";
import type { ServiceEvidence, UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { isExpectedStatus, type ProgramTraffic } from "@azimuth/zonal-service/spec.ts";
import { sampleOf } from "@azimuth/zonal-service/traffic/generator.ts";
import type { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";

const pollMs = 50;
const shutdownMs = 10_000;
const outputLines = 100;
const errorLines = 20;

export class TrafficProgram {
  readonly #clock: Clock;
  readonly #evidence: ServiceEvidence;
  readonly #secrets: Secrets;
  readonly #spec: ProgramTraffic;
  /** The requests in progress, in the order of their arrival. */
  readonly #pending = new Set<{ readonly began: number }>();
  #program: RunningProgram | undefined;
  #exit: ProgramExit | undefined;
  /** When the drill stopped counting arrivals. */
  #endedAt = Infinity;
  /** The number of requests that have arrived. */
  arrivals = 0;

  constructor(deps: { clock: Clock; evidence: ServiceEvidence; secrets: Secrets }, spec: ProgramTraffic) {
    ({ clock: this.#clock, evidence: this.#evidence, secrets: this.#secrets } = deps);
    this.#spec = spec;
  }

  /** A clause that says how the program has exited, with its last output; undefined while it runs. */
  get exitText(): string | undefined {
    if (this.#exit === undefined) return undefined;
    const output = this.#exit.code === 0 ? "" : this.#secrets.removeFrom(lastLines(this.#exit.output, errorLines));
    return `\`${commandText(this.#spec.run)}\` ${exitText(this.#exit)} before the drill ended` +
      `${output === "" ? "" : `:\n${output}`}`;
  }

  /** The number of requests in progress. */
  get pending(): number {
    return this.#pending.size;
  }

  start(program: RunningProgram): void {
    this.#program = program;
    void program.exit.then((exit) => (this.#exit = exit));
  }

  /** Notes an arrival. Returns a function that records the request when it has ended. */
  begin(): (request: UserRequest) => void {
    const entry = { began: this.#evidence.now() };
    this.#pending.add(entry);
    this.arrivals++;
    return (request) => {
      this.#pending.delete(entry);
      const isAbandoned = request.failure === "timeout" || request.failure === "unfinished";
      if (isAbandoned && entry.began > this.#endedAt) return;
      const failure = request.failure ?? (isExpectedStatus(request.status, this.#spec.statuses) ? null : "status");
      const body = failure === null ? undefined : sampleOf(request.body ?? "", this.#secrets);
      this.#evidence.addRequest({ ...request, failure, body });
    };
  }

  /** Waits up to `drainMs` for the requests that have arrived, and then stops the program. Returns its last output. */
  async stop(drainMs: number, ending: Ending): Promise<string> {
    const program = this.#program;
    if (program === undefined) return "";
    const [endedAt, giveUpAt] = [this.#evidence.now(), this.#clock.now() + drainMs];
    const isDraining = (): boolean => (this.#pending.values().next().value?.began ?? Infinity) <= endedAt;
    this.#endedAt = endedAt;
    while (isDraining() && this.#clock.now() < giveUpAt && !ending.isOver) await sleep(this.#clock, pollMs, ending);
    const exited = new Ending();
    void program.exit.then(() => exited.end());
    program.signal("SIGTERM");
    await sleep(this.#clock, shutdownMs, exited);
    program.signal("SIGKILL");
    return this.#secrets.removeFrom(lastLines((await program.exit).output, outputLines));
  }
}
