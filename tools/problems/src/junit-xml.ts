// Writes one test suite in JUnit's XML, for the reports of drills and of fault search (`azimuth explore`).
// A parser turns a line break in an attribute into a space, so every attribute is one line.
import { escaped } from "@azimuth/harness/report/escape.ts";

export interface JunitCase {
  readonly name: string;
  /** The text of a failure, whose first line is its message. A case without `failure` and `skipped` has passed. */
  readonly failure?: string | undefined;
  /** The body of the failure. */
  readonly details?: string;
  readonly skipped?: string | undefined;
  /** What a case that has passed has measured and checked. */
  readonly evidence?: string | undefined;
  readonly durationMs?: number | undefined;
}

export interface JunitSuite {
  readonly title: string;
  readonly name: string;
  /** Milliseconds since 1970. */
  readonly began?: number;
  readonly durationMs: number;
  readonly properties?: Readonly<Record<string, string | number>>;
  readonly cases: readonly JunitCase[];
  readonly output?: string | undefined;
}

const lineBreak = /[\n\r\u0085\u2028\u2029]+/;

export function junitXml({ title, name, began, durationMs, properties = {}, cases, output }: JunitSuite): string {
  const failures = cases.filter(({ failure }) => failure !== undefined).length;
  const skipped = cases.filter((each) => each.skipped !== undefined).length;
  const seconds = secondsText(durationMs);
  const counts = `tests="${cases.length}" failures="${failures}" skipped="${skipped}" time="${seconds}"`;
  const timestamp = began === undefined ? "" : ` timestamp="${new Date(began).toISOString()}"`;
  const listed = Object.entries(properties).map(
    ([key, value]) => `<property name="${attribute(key)}" value="${attribute(String(value))}"/>`,
  );
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="${attribute(title)}" ${counts}>`,
    `<testsuite name="${attribute(name)}"${timestamp} ${counts}>`,
    ...(listed.length === 0 ? [] : [`<properties>${listed.join("")}</properties>`]),
    ...cases.map((each) => caseText(each, attribute(name))),
    ...(output === undefined ? [] : [`<system-out>${escaped(output)}</system-out>`]),
    "</testsuite>",
    "</testsuites>",
    "",
  ].join("\n");
}

function caseText({ name, failure, details, skipped, evidence, durationMs }: JunitCase, suite: string): string {
  const time = durationMs === undefined ? "" : ` time="${secondsText(durationMs)}"`;
  const open = `<testcase classname="${suite}" name="${attribute(name)}"${time}`;
  if (failure !== undefined) return `${open}>${resultText("failure", failure, details)}</testcase>`;
  if (skipped !== undefined) return `${open}>${resultText("skipped", skipped, undefined)}</testcase>`;
  return evidence === undefined ? `${open}/>` : `${open}><system-out>${escaped(evidence)}</system-out></testcase>`;
}

/** Some readers show only the message and others only the body, so the body repeats a text that the message cuts. */
function resultText(element: "failure" | "skipped", text: string, details: string | undefined): string {
  const [message = "", ...more] = text.trim().split(lineBreak);
  const needsText = more.length > 0 ? !details?.includes(text) : element === "failure" && !details;
  const body = [needsText && text, details].filter(Boolean).join("\n\n");
  return `<${element} message="${attribute(message)}"${body === "" ? "/>" : `>${escaped(body)}</${element}>`}`;
}

function attribute(text: string): string {
  return escaped(
    text
      .split(lineBreak)
      .map((line) => line.trim())
      .join(" "),
  );
}

function secondsText(ms: number): string {
  return (ms / 1_000).toFixed(3);
}
