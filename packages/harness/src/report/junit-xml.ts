// Writes one test suite in JUnit's XML, for the reports of drills and of fault search (`azimuth explore`).
import { escaped } from "./escape.ts";

export interface JunitCase {
  readonly name: string;
  /** The message of a failure. A case without `failure` and `skipped` has passed. */
  readonly failure?: string | undefined;
  /** The body of the failure. */
  readonly details?: string;
  readonly skipped?: string | undefined;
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

export function junitXml({ title, name, began, durationMs, properties = {}, cases, output }: JunitSuite): string {
  const failures = cases.filter(({ failure }) => failure !== undefined).length;
  const skipped = cases.filter((each) => each.skipped !== undefined).length;
  const seconds = (durationMs / 1_000).toFixed(3);
  const counts = `tests="${cases.length}" failures="${failures}" skipped="${skipped}" time="${seconds}"`;
  const timestamp = began === undefined ? "" : ` timestamp="${new Date(began).toISOString()}"`;
  const listed = Object.entries(properties).map(([key, value]) =>
    `<property name="${key}" value="${escaped(String(value))}"/>`);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>', `<testsuites name="${title}" ${counts}>`,
    `<testsuite name="${escaped(name)}"${timestamp} ${counts}>`,
    ...(listed.length === 0 ? [] : [`<properties>${listed.join("")}</properties>`]),
    ...cases.map((each) => caseText(each, escaped(name))),
    ...(output === undefined ? [] : [`<system-out>${escaped(output)}</system-out>`]),
    "</testsuite>", "</testsuites>", "",
  ].join("\n");
}

function caseText({ name, failure, details, skipped }: JunitCase, suite: string): string {
  const open = `<testcase classname="${suite}" name="${escaped(name)}"`;
  const body = details === undefined ? "/>" : `>${escaped(details)}</failure>`;
  if (failure !== undefined) return `${open}><failure message="${escaped(failure)}"${body}</testcase>`;
  return skipped === undefined ? `${open}/>` : `${open}><skipped message="${escaped(skipped)}"/></testcase>`;
}
