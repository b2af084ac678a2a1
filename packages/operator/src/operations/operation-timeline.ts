// The client of the console's record of operations (its operation-log.ts). An operation works without a console, so
// no failure here is an error.
import type { FetchJson } from "../http.ts";
import { numberAt } from "../json-fields.ts";
import type { OperationReport, SeenOperations } from "./operation.ts";

export interface OperationTimeline {
  /** Returns undefined if the console does not respond. With `isFinal` it first reads the nodes' newest events. */
  list(isFinal: boolean): Promise<SeenOperations | undefined>;
  /** Tells the console of an operation that the nodes have no event for. */
  report(report: OperationReport): Promise<void>;
}

const timeoutMs = 2_000;
const finalTimeoutMs = 10_000;

/** `console` is like http://127.0.0.1:8080, and `fetchJson` adds its login. */
export function timelineOfConsole(fetchJson: FetchJson, console: string): OperationTimeline {
  const url = `${console}/api/operations`;
  return {
    async list(isFinal) {
      const result = await (isFinal
        ? fetchJson(`${url}/latest`, { timeoutMs: finalTimeoutMs })
        : fetchJson(url, { timeoutMs }));
      const isList = result.kind === "reply" && numberAt(result.body, "now") !== null;
      return isList ? (result.body as SeenOperations) : undefined;
    },
    report: async (body) => void (await fetchJson(url, { method: "POST", body, timeoutMs })),
  };
}
