// Lets this process run scripts, one after the other. It replaces the globals and loads the AWS SDK once, and after
// each run restores the state that it had then. A seed therefore gives the same run whichever runs came before.
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { closeModules, prepareModules } from "@azimuth/runs/script/modules/real-script-modules.ts";
import { isolateScript, scriptConfig, type IsolatedRun } from "@azimuth/runs/script/real-isolation.ts";
import { watchTests, type TestWatch } from "@azimuth/runs/script/real-watch-tests.ts";
import type { ScriptLog } from "@azimuth/runs/script/script-log.ts";
import type { ScriptModules } from "@azimuth/runs/script/script-runner.ts";
import { watchPendingWork, type PendingWork } from "./real-pending-work.ts";
import { ProcessState } from "./real-process-state.ts";
import { useVirtualGlobals, type VirtualSources } from "./real-virtual-globals.ts";
import { TimerQueue } from "./timer-queue.ts";

/** The run to which the globals belong. */
export interface HostedRun extends VirtualSources, IsolatedRun {
  /** Receives the script's output, and returns whether it is shown. */
  onOutput(text: string): boolean;
}

type Loader = Awaited<ReturnType<typeof prepareModules>>;

/** The part of the script's own AWS SDK that the host calls. */
interface Sdk {
  readonly DynamoDBClient: new (config: object) => { send(command: object): Promise<unknown> };
  readonly ListTablesCommand: new (input: object) => object;
}

export class ScriptHost {
  readonly work: PendingWork = watchPendingWork();
  readonly #loaderByScript = new Map<string, Loader>();
  readonly #idle = idleRun();
  #state: ProcessState | undefined;
  #run = this.#idle;
  #tests: TestWatch | undefined;

  constructor() {
    useVirtualGlobals(() => this.#run);
    isolateScript(this.#idle);
    for (const stream of [process.stdout, process.stderr]) {
      const write = stream.write.bind(stream) as (...values: unknown[]) => boolean;
      stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
        if (this.#run.onOutput(Buffer.from(chunk).toString())) return write(chunk, ...rest);
        const done = rest.at(-1);
        if (typeof done === "function") process.nextTick(done);
        return true;
      };
    }
  }

  /** Call it before a run of the script. */
  async prepare(scriptPath: string): Promise<void> {
    if (this.#loaderByScript.has(scriptPath)) return;
    const loader = await prepareModules(scriptPath, (path, load) => this.#adopt(path, load));
    this.#state ??= new ProcessState();
    await warmUp(loader.requireSdk("@aws-sdk/client-dynamodb") as Sdk);
    this.#loaderByScript.set(scriptPath, loader);
  }

  /** A module that only the first run loads must take none of its random numbers. */
  #adopt(path: string, load: () => unknown): unknown {
    const run = this.#run;
    this.#run = this.#idle;
    try {
      return this.#state?.adopt(path, load);
    } finally {
      this.#run = run;
    }
  }

  openModules(scriptPath: string, log: ScriptLog, shared: readonly string[] | undefined): ScriptModules {
    return (this.#loaderByScript.get(scriptPath) as Loader).open(log, shared);
  }

  begin(run: HostedRun): void {
    this.#run = run;
    isolateScript(run);
    this.#tests = watchTests();
  }

  readonly findUnpassedTest: TestWatch["findUnpassed"] = () => this.#tests?.findUnpassed();
  readonly runExitListeners: TestWatch["runExitListeners"] = () => this.#tests?.runExitListeners();

  /** Returns a clause if the script has done something for which the process can serve no other run. */
  async end(): Promise<string | undefined> {
    await this.work.finish();
    const hadTests = this.#tests?.stop();
    this.#run = this.#idle;
    isolateScript(this.#idle);
    closeModules();
    const lasting = this.#state?.restore();
    if (hadTests === true) return "runs tests of node:test";
    return lasting ?? (this.work.hasOpenHandles ? "leaves a watcher, a port or a stream open" : undefined);
  }
}

/** Returns the globals between two runs. Their time stands still. */
function idleRun(): HostedRun {
  const currentLife = (): undefined => undefined;
  return {
    timers: new TimerQueue({ now: () => 0, wakeAt() {}, currentLife, isPaused: () => false }),
    random: createSeededRandom("idle"),
    wallMs: 0,
    beganAt: 0,
    offsetMs: () => 0,
    currentLife,
    send: () => () => {},
    abort(error) {
      throw error;
    },
    onOutput: () => true,
  };
}

/** An SDK reads files and loads code for its first call, which could change the order of promises in the first run. */
async function warmUp({ DynamoDBClient, ListTablesCommand }: Sdk): Promise<void> {
  const handle = async () => ({ response: { statusCode: 200, headers: {}, body: Buffer.from("{}") } });
  for (const config of [{}, structuredClone(scriptConfig)]) {
    const client = new DynamoDBClient({ ...config, maxAttempts: 1, requestHandler: { handle } });
    await client.send(new ListTablesCommand({})).catch(() => {});
  }
}
