// The door through which this process calls functions: by HTTP, or as modules in threads of their own
// (real-module-function.ts). Messages of what was given up are added to a file, one a line, or posted.
import { appendFile } from "node:fs/promises";
import type { Answer, FunctionInvoker, Invocation } from "@azimuth/consumers/functions/function-invoker.ts";
import { isAddress, type FunctionSettings } from "@azimuth/consumers/functions/function-flags.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { ModuleFunction } from "./real-module-function.ts";

/** Of an address that does not answer, so nothing was done there. */
const unreachedCodes: ReadonlySet<string> = new Set([
  "ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "EHOSTUNREACH", "ENETUNREACH", "UND_ERR_CONNECT_TIMEOUT",
]);
/** Too many calls, or not ready: Lambda calls that throttling. */
const busyStatuses: ReadonlySet<number> = new Set([429, 503]);
const sendMs = 10_000;
/** The path at which Lambda's runtime interface emulator takes invocations. */
const emulatorPath = /\/2015-03-31\/functions\/[^/]+\/invocations$/;
/** The emulator reports a timeout with status 200 and this plain text. */
const emulatorTimeout = /^(?:\S+ ){0,2}Task timed out after [\d.]+ seconds/;

export function createRealFunctions(
  { functions, destinations, timeoutMs }: FunctionSettings,
  /** `environment`: variables for the modules, besides those of this process. */
  { log, environment }: { readonly log: Logger; environment(): Readonly<Record<string, string>> },
): FunctionInvoker {
  const modules = new Map<string, ModuleFunction>();
  for (const [name, target] of functions) {
    if (!isAddress(target)) modules.set(name, new ModuleFunction({ name, file: target, timeoutMs, log, environment }));
  }
  const lastCallByUrl = new Map<string, Promise<Answer>>();
  /** The emulator rejects a second call, or crashes, while it handles one. */
  const postInTurn = (url: string, invocation: Invocation): Promise<Answer> => {
    if (!emulatorPath.test(url)) return post(url, invocation, timeoutMs);
    const call = Promise.resolve(lastCallByUrl.get(url)).then(() => post(url, invocation, timeoutMs));
    lastCallByUrl.set(url, call);
    return call;
  };
  return {
    functions: [...functions.keys()],
    destinations: [...destinations.keys()],
    async call(name, invocation) {
      const module = modules.get(name);
      return module === undefined ? postInTurn(functions.get(name) ?? "", invocation) : module.call(invocation);
    },
    async send(destination, message) {
      const target = destinations.get(destination) ?? "";
      try {
        if (isAddress(target)) return (await request(target, JSON.stringify(message), sendMs)).ok;
        await appendFile(target, `${JSON.stringify(message)}\n`);
        return true;
      } catch (error) {
        log.warn("a destination did not take a message", { destination, error: (error as Error).message });
        return false;
      }
    },
  };
}

function request(url: string, body: string, timeoutMs: number): Promise<Response> {
  // A kept connection may be closed just when it is used again, and nobody could tell whether the function has run.
  const headers = { "content-type": "application/json", connection: "close" };
  return fetch(url, { method: "POST", headers, body, signal: AbortSignal.timeout(timeoutMs) });
}

/** Also understood by the runtime emulator that Lambda's container images have. */
async function post(url: string, { event }: Invocation, timeoutMs: number): Promise<Answer> {
  try {
    const response = await request(url, event, timeoutMs);
    const text = await response.text();
    const told = response.headers.get("x-amz-function-error");
    // The emulator responds with an empty 400 while it handles another router's call.
    const isBusy = busyStatuses.has(response.status) || (response.status === 400 && !text && emulatorPath.test(url));
    if (isBusy) return { kind: "unreachable", error: `HTTP ${response.status}` };
    if (!response.ok) return { kind: "failed", error: `HTTP ${response.status} ${text.slice(0, 200)}`.trim() };
    if (emulatorTimeout.test(text)) return { kind: "failed", error: text.slice(0, 200) };
    const output = readOutput(text);
    const { errorType, errorMessage } = (output ?? {}) as Partial<Record<"errorType" | "errorMessage", string>>;
    const hasFailed = told !== null || (errorType !== undefined && errorMessage !== undefined);
    if (!hasFailed) return { kind: "returned", output };
    return { kind: "failed", error: typeof errorMessage === "string" ? errorMessage : told ?? "" };
  } catch (error) {
    const { name, message, cause } = error as Error & { readonly cause?: { readonly code?: string } };
    if (unreachedCodes.has(cause?.code ?? "")) return { kind: "unreachable", error: cause?.code ?? message };
    const isLate = name === "TimeoutError";
    return { kind: "failed", error: isLate ? `it took longer than ${timeoutMs / 1000} s` : cause?.code ?? message };
  }
}

/** A text that is no JSON is an answer, too. */
function readOutput(text: string): unknown {
  if (text.trim() === "") return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}
