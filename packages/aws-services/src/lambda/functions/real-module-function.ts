// A function that is a module file. Each call has a thread of its own for as long as it takes, as Lambda gives each an
// environment of its own; threads are kept for the calls to come. So a function that hangs, throws or ends its process
// ends its thread, and nothing else. When the file has changed, the next call has the new one.
import { statSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import type { Answer, Invocation } from "@azimuth/consumers/functions/function-invoker.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";

export interface ModuleFunctionOptions {
  readonly name: string;
  /** A whole path. */
  readonly file: string;
  readonly timeoutMs: number;
  readonly log: Logger;
  environment(): Readonly<Record<string, string>>;
}

export interface ThreadRequest extends Invocation {
  readonly name: string;
  readonly timeoutMs: number;
}

/** `error`: what it threw; else `output`, as JSON. */
export type ThreadAnswer = { readonly error: string } | { readonly output: string | undefined };

/** A thread also tells what its function prints. */
export type ThreadMessage = ThreadAnswer | { readonly printed: string };

interface Thread {
  readonly worker: Worker;
  /** Of the file and of the variables, among which is the root key, when the thread started. */
  readonly version: string;
}

/** More calls at the same time have to wait. */
const threadsMax = 10;
const memoryMb = 512;
/** Beside this file, in a checkout and in the package. */
const program = fileURLToPath(new URL(
  import.meta.url.endsWith(".ts") ? "./real-function-thread.ts" : "./function-thread.js", import.meta.url));

export class ModuleFunction {
  readonly #options: ModuleFunctionOptions;
  #idle: Thread[] = [];
  #busy = 0;

  constructor(options: ModuleFunctionOptions) {
    this.#options = options;
  }

  async call(invocation: Invocation): Promise<Answer> {
    if (this.#busy >= threadsMax) return { kind: "unreachable", error: "too many calls at the same time" };
    let thread: Thread;
    try {
      thread = this.#thread(JSON.stringify([statSync(this.#options.file).mtimeMs, this.#options.environment()]));
    } catch (error) {
      return { kind: "unreachable", error: (error as Error).message };
    }
    this.#busy++;
    const answer = await this.#ask(thread.worker, invocation);
    this.#busy--;
    if (answer === undefined) {
      void thread.worker.terminate();
      return { kind: "failed", error: `it took longer than ${this.#options.timeoutMs / 1000} s, or ended its thread` };
    }
    this.#idle.push(thread);
    if ("error" in answer) return { kind: "failed", error: answer.error };
    return { kind: "returned", output: answer.output === undefined ? undefined : JSON.parse(answer.output) };
  }

  #thread(version: string): Thread {
    const old = this.#idle.filter((thread) => thread.version !== version);
    this.#idle = this.#idle.filter((thread) => thread.version === version);
    for (const { worker } of old) void worker.terminate();
    return this.#idle.pop() ?? { worker: this.#start(), version };
  }

  #start(): Worker {
    const { name, file, log, environment } = this.#options;
    const worker = new Worker(program, {
      workerData: file,
      env: { ...withoutAccount(process.env), ...environment() }, resourceLimits: { maxOldGenerationSizeMb: memoryMb },
    });
    worker.on("error", (error) => log.warn("a function ended its thread", { function: name, error: error.message }));
    worker.on("message", (message: ThreadMessage) => {
      if ("printed" in message) log.info("a function prints", { function: name, text: message.printed });
    });
    // Must not keep the process from ending.
    worker.unref();
    return worker;
  }

  /** Undefined when the thread has ended or is to be ended. */
  #ask(worker: Worker, invocation: Invocation): Promise<ThreadAnswer | undefined> {
    const { name, timeoutMs } = this.#options;
    return new Promise((resolve) => {
      const end = (answer: ThreadAnswer | undefined): void => {
        clearTimeout(timer);
        worker.off("message", told).off("exit", ended);
        resolve(answer);
      };
      const ended = (): void => end(undefined);
      const told = (message: ThreadMessage): void => {
        if (!("printed" in message)) end(message);
      };
      const timer = setTimeout(ended, timeoutMs);
      worker.on("message", told).on("exit", ended);
      worker.postMessage({ ...invocation, name, timeoutMs } satisfies ThreadRequest);
    });
  }
}

/** Without what would take precedence over the variables that lead a function to this cluster. */
function withoutAccount(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { AWS_PROFILE: _profile, AWS_DEFAULT_PROFILE: _other, AWS_SESSION_TOKEN: _session, ...rest } = environment;
  return rest;
}
