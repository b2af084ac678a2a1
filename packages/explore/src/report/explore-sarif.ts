// Writes the findings of a fault search as SARIF 2.1.0, which code hosts show on a pull request. They require a
// location, so a finding without a line is placed at its test's file, and one without either is a notification.
// The choice of members follows GitHub's page "SARIF support for code scanning".
import { posix } from "node:path";
import type { ExploreFinding, ExploreReport } from "../explore-types.ts";
import { faultsText, type ReportOptions } from "./wording.ts";

export interface SarifOptions extends ReportOptions {
  /** The working directory of the search, relative to the root of its repository. */
  readonly folder: string;
  /** Tests a path that is relative to the working directory. The tests of Go and of JUnit XML may name a folder. */
  isFile(path: string): boolean;
}

export function exploreSarif({ findings, error }: Pick<ExploreReport, "findings" | "error">, options: SarifOptions) {
  const open = findings.filter(({ isAccepted }) => !isAccepted);
  const all = open.map((finding) => resultOf(finding, options));
  const results = all.filter(({ locations }) => locations.length > 0);
  const rules = [...Map.groupBy(open, ruleIdOf)].map(([id, own]) => ruleOf(id, own));
  const notifications = [
    ...(error === null ? [] : [{ level: "error", message: { text: plainText(error) } }]),
    ...all.filter(({ locations }) => locations.length === 0).map(({ level, message }) => ({ level, message })),
  ];
  // GitHub discards the results of an unsuccessful run, and keeps the earlier alerts open.
  const executionSuccessful = error === null || results.length > 0;
  const run = {
    tool: { driver: { name: "Azimuth", rules } },
    invocations: [{ executionSuccessful, toolExecutionNotifications: notifications }],
    results,
  };
  const log = { $schema: "https://json.schemastore.org/sarif-2.1.0.json", version: "2.1.0", runs: [run] };
  return `${JSON.stringify(log, undefined, 2)}\n`;
}

function resultOf(finding: ExploreFinding, { folder, replayCommand, isFile }: SarifOptions) {
  const { id, key, level, summary, fix, faults, stack = [], tests = [] } = finding;
  const location = (file: string, startLine: number) => {
    const uri = posix.join(folder, file).split("/").map(encodeURIComponent).join("/");
    return { physicalLocation: { artifactLocation: { uri, uriBaseId: "%SRCROOT%" }, region: { startLine } } };
  };
  const site = faults.at(-1)?.call.site;
  const file = site?.file ?? tests.flatMap((test) => /^(.+?)::/.exec(test)?.[1] ?? []).find(isFile);
  const frames = file === undefined ? [] : stack;
  // A related location is shown only if the message has a link to its id.
  const links = frames.map((frame, at) => `[${plainText(`${frame.file}:${frame.line}`)}](${at + 1})`);
  const paragraphs = [
    plainText(`${faultsText(finding)}: ${summary}`), tests[0] && plainText(`Test: ${tests[0]}`),
    links.length > 0 && `Stack: ${links.join(", ")}`, plainText(fix), plainText(`Replay: ${replayCommand(id)}`),
  ];
  return {
    ruleId: ruleIdOf(finding), level: level === "violation" ? "error" : "warning",
    message: { text: paragraphs.filter(Boolean).join("\n\n") },
    locations: file === undefined ? [] : [location(file, site?.line ?? 1)],
    relatedLocations: frames.map((frame, at) => ({ id: at + 1, ...location(frame.file, frame.line) })),
    partialFingerprints: { "azimuthKey/v1": key },
  };
}

function ruleIdOf({ faults }: ExploreFinding): string {
  return faults.at(-1)?.kind ?? "no-fault";
}

/** Describes a kind of fault. GitHub requires all three texts. */
function ruleOf(id: string, findings: readonly ExploreFinding[]) {
  const fault = findings[0]?.faults.at(-1)?.description;
  const full = fault === undefined ? "The outcome is wrong although no fault was injected."
    : `The outcome is wrong, or differs from that of a run without faults, after this fault: ${fault}.`;
  const help = [...new Set(findings.map(({ fix }) => fix)), "Each finding has a command that replays it."];
  return {
    id, shortDescription: { text: `${id}: ${fault ?? "the outcome is wrong without a fault"}` },
    fullDescription: { text: full }, help: { text: help.filter(Boolean).join("\n\n") },
  };
}

/** In a message, braces mark a placeholder and square brackets a link. */
function plainText(text: string): string {
  return text.replaceAll(/[{}]/g, "$&$&").replaceAll(/[[\]]/g, "\\$&");
}
