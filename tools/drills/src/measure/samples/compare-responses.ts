// Compares a whole response with those that the same step got without a fault: the target of a redirect, each member
// of JSON, and each element of a page.
import { digest, shortened } from "@azimuth/harness/data/item.ts";
import { textAtDifference } from "@azimuth/problems/compare/at-difference.ts";
import { OutputModel } from "@azimuth/problems/compare/output-model.ts";
import { withoutGenerated } from "@azimuth/problems/compare/value-forms.ts";
import { factsOf, generalized, isIncomplete, type FactOptions } from "@azimuth/zonal-service/traffic/facts.ts";
import { parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import { isCredentialName } from "@azimuth/zonal-service/traffic/secrets.ts";
import { lastOf, type Sample } from "../../evidence/samples/sample.ts";
import { Norm, type Difference } from "../routes/differences.ts";

/** The path of a difference in the status, or in the target of a redirect. */
export const statusPath = "(status)";
const lineLengthMax = 80;

interface CompareOptions {
  /** Whether DynamoDB's response was a success, after which a page must not show a row more often than usual. */
  readonly isLegalResponse?: boolean;
}

/** Compares the last responses. Losses come first, and additions last. */
export function compareResponses(
  references: readonly Sample[],
  sample: Sample,
  options: CompareOptions = {},
): readonly Difference[] {
  const [usual = "", ...others] = new Set(references.map(headOf));
  const found = headOf(sample);
  const { status } = lastOf(sample);
  if (others.length === 0 && found !== usual) {
    const usualStatus = lastOf(references[0] as Sample).status;
    // A status such as 202 or 206 says itself what has happened.
    const isAnnounced = status > 200 && status < 300 && status !== 204 && usualStatus < 300;
    if (isAnnounced) return [];
    const hasFoundItem = status === 200 && usualStatus === 201;
    if (!hasFoundItem) return [{ path: statusPath, kind: "loss", found, usual }];
  }
  return compareBodies(references, sample, options);
}

export function compareBodies(
  references: readonly Sample[],
  sample: Sample,
  options: CompareOptions = {},
): readonly Difference[] {
  const all = [sample, ...references];
  if (all.some((each) => lastOf(each).isCut)) return [];
  const documents = all.map((each) => parseJson(lastOf(each).body));
  if (documents.includes(undefined)) return comparePages(references, sample, options);
  const [own = {}, ...facts] = all.map((each, position) => factsOf(documents[position], optionsOf(each)));
  const order = ["loss", "value", "added"];
  return new Norm(facts)
    .differencesOf(own)
    .filter(({ isUncertain }) => !isUncertain)
    .toSorted((one, other) => order.indexOf(one.kind) - order.indexOf(other.kind))
    .map((each, position) => (position === 0 && each.found === each.usual ? withElements(each, all) : each));
}

/** Whether the last response is JSON with more levels or elements than `compareBodies` compares. */
export function isComparedInPart(sample: Sample): boolean {
  return isIncomplete(factsOf(parseJson(lastOf(sample).body), optionsOf(sample), (texts) => texts.join(", ")));
}

/** Names a value that only one side has. The facts of a long list have only a digest of its values. */
function withElements(difference: Difference, samples: readonly Sample[]): Difference {
  const { path } = difference;
  const [found = [], usual = []] = samples
    .slice(0, 2)
    .map((each) =>
      factsOf(parseJson(lastOf(each).body), optionsOf(each), (texts) => texts.join("\n"))[path]?.[1].split("\n"),
    );
  const textOf = (own: readonly string[], others: readonly string[]): string => {
    const value = own.find((each) => !others.includes(each)) ?? "nothing";
    return value.startsWith("#") ? difference.found : `${JSON.stringify(path)}: ${value}`;
  };
  return { ...difference, found: textOf(found, usual), usual: textOf(usual, found) };
}

function headOf(sample: Sample): string {
  const {
    status,
    headers: { location },
  } = lastOf(sample);
  return status < 300 || location === undefined
    ? `status ${status}`
    : `a redirect to ${withoutGenerated(generalized(String(location), optionsOf(sample)).replace(/\?.*/s, ""))}`;
}

/** Returns the lines or elements of a body that the references have and the sample lacks, and the reverse. */
export function compareLines(references: readonly Sample[], sample: Sample): ReturnType<OutputModel["compare"]> {
  return new OutputModel(references.map(linesOf)).compare(linesOf(sample));
}

function linesOf(sample: Sample): string {
  return generalized(lastOf(sample).body, optionsOf(sample))
    .replaceAll(/[\w.=-]{32,}/g, "{token}")
    .replaceAll(/<(?!\/)/g, "\n<");
}

function comparePages(
  references: readonly Sample[],
  sample: Sample,
  { isLegalResponse }: CompareOptions,
): readonly Difference[] {
  const { missing, additional, repeated } = compareLines(references, sample);
  const clearest = (lines: readonly string[]): string => lines.find((line) => /(^|>)[^<]/.test(line)) ?? lines[0] ?? "";
  const quoted = (lines: readonly string[], others: readonly string[]): string =>
    lines.length === 0
      ? "nothing"
      : `\`${shortened(textAtDifference(clearest(lines), clearest(others)), lineLengthMax)}\``;
  const isUsuallyList = /^<(li|tr|td)\b/.test(clearest(missing));
  const links = additional.filter((line) => /\b(href|value|hx-get)=/.test(line));
  const difference = {
    path: "(body)",
    found: quoted(additional, missing),
    usual: quoted(missing, additional),
    isUsuallyList,
  };
  const rows = isLegalResponse ? duplicatesAmong(repeated, sample) : [];
  const repetition = { ...difference, found: `a further ${quoted(rows, [])}`, usual: "nothing", isUsuallyList: true };
  return [
    ...(missing.length > 0 ? [{ ...difference, kind: "loss" } as const] : []),
    ...(rows.length > 0 ? [{ ...repetition, kind: "value" } as const] : []),
    ...(links.length > 0 ? [{ ...difference, kind: "added" } as const] : []),
  ];
}

/** Returns the lines with content that the body has twice. A notice may share its markup with the usual lines. */
function duplicatesAmong(lines: readonly string[], sample: Sample): readonly string[] {
  const copiesByLine = Map.groupBy(linesOf(sample).split("\n"), (line) => line.trim());
  return lines.filter(
    (line) => /(^|>)\s*[^<\s]|\b(href|src|value)=/.test(line) && (copiesByLine.get(line)?.length ?? 0) > 1,
  );
}

function optionsOf(sample: Sample): FactOptions {
  return {
    placeholderByValue: sample.placeholders,
    now: lastOf(sample).ended,
    hasAllPaths: true,
    conceal: (text, name) => (isCredentialName(name) && text !== "" ? `#${digest(text, 8)}` : text),
  };
}
