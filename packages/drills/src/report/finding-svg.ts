// Draws the requests of a finding as a timeline for the HTML report, with one row for each client and the last request
// highlighted. It reuses the drawing of counterexamples in packages/history.
import type { Operation } from "@azimuth/history/history.ts";
import { explainAsSvg } from "@azimuth/history/explain-svg.ts";
import type { Finding } from "../findings/finding.ts";

export function findingSvg({ type: kind, requests }: Finding): string {
  const operations = requests.map(({ client, what, end, began, ended }, id): Operation => ({
    id, process: client.split(" ").at(-1) ?? client, key: undefined,
    f: what, input: undefined, output: end, outcome: "ok",
    invokeIndex: began, returnIndex: ended, invokeTime: began, returnTime: ended,
  }));
  const culprit = operations.at(-1);
  return explainAsSvg({ kind, explanation: "", operations, ...(culprit === undefined ? {} : { culprit }) });
}
