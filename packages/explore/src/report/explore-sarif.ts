// Writes the findings of a fault search as SARIF 2.1.0, which code hosts show on a pull request. They require a
// location, so a finding without a line is placed at its test's file, and one without either is a notification.
import { posix } from "node:path";
import type { ExploreFinding, ExploreReport } from "../explore-types.ts";
import { faultsText, type ReportOptions } from "./wording.ts";

export interface SarifOptions extends ReportOptions {
  /** The working directory of the search, relative to the root of its repository. */
  readonly folder: string;
}

export function exploreSarif({ findings, error }: ExploreReport, options: SarifOptions): string {
  const open = findings.filter(({ isAccepted }) => !isAccepted);
  const results = open.map((finding) => resultOf(finding, options));
  const rules = [...new Map(open.map((finding) => [ruleOf(finding), finding]))].map(([id, { faults }]) => ({
    id, shortDescription: { text: `${id}: ${faults.at(-1)?.description ?? "the outcome is wrong without a fault"}` },
  }));
  const notifications = [
    ...(error === null ? [] : [{ level: "error", message: { text: plainText(error) } }]),
    ...results.filter(({ locations }) => locations.length === 0).map(({ level, message }) => ({ level, message })),
  ];
  const run = {
    tool: { driver: { name: "Azimuth", rules } },
    invocations: [{ executionSuccessful: error === null, toolExecutionNotifications: notifications }],
    results: results.filter(({ locations }) => locations.length > 0),
  };
  const log = { $schema: "https://json.schemastore.org/sarif-2.1.0.json", version: "2.1.0", runs: [run] };
  return `${JSON.stringify(log, undefined, 2)}\n`;
}

function resultOf(finding: ExploreFinding, { folder, replayCommand }: SarifOptions) {
  const { id, key, level, summary, fix, faults, stack = [], tests: [test] = [] } = finding;
  const location = (file: string, startLine: number) => {
    const uri = posix.join(folder, file).split("/").map(encodeURIComponent).join("/");
    return { physicalLocation: { artifactLocation: { uri, uriBaseId: "%SRCROOT%" }, region: { startLine } } };
  };
  const site = faults.at(-1)?.call.site;
  const file = site?.file ?? /^(.+?)::/.exec(test ?? "")?.[1];
  const lines = [`${faultsText(finding)}: ${summary}`, test && `Test: ${test}`, fix, `Replay: ${replayCommand(id)}`];
  return {
    ruleId: ruleOf(finding), level: level === "violation" ? "error" : "warning",
    message: { text: plainText(lines.filter(Boolean).join("\n\n")) },
    locations: file === undefined ? [] : [location(file, site?.line ?? 1)],
    relatedLocations: stack.map((frame, at) => ({ id: at + 1, ...location(frame.file, frame.line) })),
    partialFingerprints: { "azimuthKey/v1": key },
  };
}

function ruleOf({ faults }: ExploreFinding): string {
  return faults.at(-1)?.kind ?? "no-fault";
}

/** In a message, braces mark a placeholder and square brackets a link. */
function plainText(text: string): string {
  return text.replaceAll(/[{}]/g, "$&$&").replaceAll(/[[\]]/g, "\\$&");
}
