// A function that is a module file. Each invocation has a worker thread to itself, as Lambda gives each its own
// execution environment, and idle threads are reused. So a function that hangs, crashes or exits ends only its thread.
// When the file changes, the next invocation loads the new version.
import { statSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import type { InvocationResult, Invocation } from "@azimuth/consumers/functions/function-invoker.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import type { ProcessScope } from "@azimuth/foundation/scope/process-scope.ts";

export interface ModuleFunctionOptions {
  readonly name: string;
  /** The module's absolute path. */
  readonly file: string;
  readonly timeoutMs: number;
  readonly log: Logger;
  /** The scope of the router, with which the threads end. */
  readonly scope?: ProcessScope;
  environment(): Readonly<Record<string, string>>;
}

export interface ThreadRequest extends Invocation {
  readonly name: string;
  readonly timeoutMs: number;
}

/** The result of an invocation: the error that the function threw, or its output as JSON. */
export type ThreadResult = { readonly error: string } | { readonly output: string | undefined };

/** A message from a thread: a result, or text that its function printed. */
export type ThreadMessage = ThreadResult | { readonly printed: string };

interface Thread {
  readonly worker: Worker;
  /** Identifies the file's version and the environment, including the root key, when the thread started. */
  readonly version: string;
}

/** The maximum number of concurrent invocations. Further ones are throttled. */
const threadsMax = 10;
const memoryMb = 512;
/** The thread's entry point, which is next to this file both in a checkout and in the package. */
const program = fileURLToPath(
  new URL(import.meta.url.endsWith(".ts") ? "./real-function-thread.ts" : "./function-thread.js", import.meta.url),
);

export class ModuleFunction {
  readonly #options: ModuleFunctionOptions;
  #idle: Thread[] = [];
  #busy = 0;

  constructor(options: ModuleFunctionOptions) {
    this.#options = options;
  }

  async call(invocation: Invocation): Promise<InvocationResult> {
    if (this.#busy >= threadsMax) return { kind: "unreachable", error: "too many calls at the same time" };
    let thread: Thread;
    try {
      thread = this.#thread(JSON.stringify([statSync(this.#options.file).mtimeMs, this.#options.environment()]));
    } catch (error) {
      return { kind: "unreachable", error: (error as Error).message };
    }
    this.#busy++;
    const response = await this.#invoke(thread.worker, invocation);
    this.#busy--;
    if (response === undefined) {
      void thread.worker.terminate();
      return { kind: "failed", error: `it took longer than ${this.#options.timeoutMs / 1000} s, or ended its thread` };
    }
    this.#idle.push(thread);
    if ("error" in response) return { kind: "failed", error: response.error };
    return { kind: "returned", output: response.output === undefined ? undefined : JSON.parse(response.output) };
  }

  #thread(version: string): Thread {
    const old = this.#idle.filter((thread) => thread.version !== version);
    this.#idle = this.#idle.filter((thread) => thread.version === version);
    for (const { worker } of old) void worker.terminate();
    return this.#idle.pop() ?? { worker: this.#start(), version };
  }

  #start(): Worker {
    const { name, file, log, scope, environment } = this.#options;
    const worker = new Worker(program, {
      workerData: file,
      env: { ...withoutAccount(process.env), ...environment() },
      resourceLimits: { maxOldGenerationSizeMb: memoryMb },
    });
    worker.on("error", (error) =>
      log.warn("a function ended its thread", {
        function: name,
        error: error instanceof Error ? error.message : String(error),
      }),
    );
    worker.on("message", (message: ThreadMessage) => {
      if ("printed" in message) log.info("a function prints", { function: name, text: message.printed });
    });
    if (scope !== undefined)
      worker.once(
        "exit",
        scope.onEnd(() => void worker.terminate()),
      );
    // The thread must not keep the process alive.
    worker.unref();
    return worker;
  }

  /** Invokes the function. Resolves to undefined if the thread exits or times out. */
  #invoke(worker: Worker, invocation: Invocation): Promise<ThreadResult | undefined> {
    const { name, timeoutMs } = this.#options;
    return new Promise((resolve) => {
      const end = (response: ThreadResult | undefined): void => {
        clearTimeout(timer);
        worker.off("message", onMessage).off("exit", ended);
        resolve(response);
      };
      const ended = (): void => end(undefined);
      const onMessage = (message: ThreadMessage): void => {
        if (!("printed" in message)) end(message);
      };
      const timer = setTimeout(ended, timeoutMs);
      worker.on("message", onMessage).on("exit", ended);
      worker.postMessage({ ...invocation, name, timeoutMs } satisfies ThreadRequest);
    });
  }
}

/** Removes the variables that would override the credentials of this cluster. */
function withoutAccount(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { AWS_PROFILE: _profile, AWS_DEFAULT_PROFILE: _other, AWS_SESSION_TOKEN: _session, ...rest } = environment;
  return rest;
}
