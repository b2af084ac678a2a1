// Compares a whole response with those that the same step got without a fault: the target of a redirect, each member
// of JSON, and each element of a page.
import { canonical, digest, shortened, valuesIn, type Item } from "@azimuth/harness/data/item.ts";
import { itemsIn } from "@azimuth/problems/calls/responses.ts";
import { textAtDifference } from "@azimuth/problems/compare/at-difference.ts";
import { OutputModel } from "@azimuth/problems/compare/output-model.ts";
import { withoutGenerated } from "@azimuth/problems/compare/value-forms.ts";
import { factsOf, generalized, isIncomplete, type FactOptions } from "@azimuth/zonal-service/traffic/facts.ts";
import { parseJson } from "@azimuth/zonal-service/traffic/json.ts";
import { isCredentialName } from "@azimuth/zonal-service/traffic/secrets.ts";
import { callText, lastOf, type Sample, type SeenCall } from "../../evidence/samples/sample.ts";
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
  return masked(lastOf(sample).body, sample).replaceAll(/<(?!\/)/g, "\n<");
}

function masked(text: string, sample: Sample): string {
  return generalized(text, optionsOf(sample)).replaceAll(/[\w.=-]{32,}/g, "{token}");
}

function comparePages(
  references: readonly Sample[],
  sample: Sample,
  { isLegalResponse }: CompareOptions,
): readonly Difference[] {
  const { missing, additional } = compareLines(references, sample);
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
  const rows = isLegalResponse ? findRepeatedRows(references, sample) : [];
  // Closing tags belong to the line of the last row, so a further row changes that line although nothing is lost.
  const contents = new Set(rows.length > 0 ? linesOf(sample).split("\n").map(contentOf) : []);
  const hasLoss = missing.some((line) => !contents.has(contentOf(line)));
  const repetition = { ...difference, found: `a further ${quoted(rows, [])}`, usual: "nothing", isUsuallyList: true };
  return [
    ...(hasLoss ? [{ ...difference, kind: "loss" } as const] : []),
    ...(rows.length > 0 ? [{ ...repetition, kind: "value" } as const] : []),
    ...(links.length > 0 ? [{ ...difference, kind: "added" } as const] : []),
  ];
}

/** Returns the contents of the rows that the body has more often than usual. A row shows the data of one item. */
function findRepeatedRows(references: readonly Sample[], sample: Sample): readonly string[] {
  const values = distinctiveValuesOf(sample);
  const tagOf = (line: string): string => /^<\w+/.exec(line)?.[0] ?? "";
  const [own = [], ...usual] = [sample, ...references].map((each) => linesOf(each).split("\n"));
  const showsItem = (line: string): boolean => {
    const words = spacedWordsOf(contentOf(line));
    return values.some((value) => words.includes(value));
  };
  // A notice may name an item, in another element than the rows have.
  const rowTags = new Set(usual.flat().filter(showsItem).map(tagOf));
  const [rows = [], ...usualRows] = [own, ...usual].map((lines) =>
    lines.filter((line) => rowTags.has(tagOf(line))).map(contentOf),
  );
  const countIn = (texts: readonly string[], text: string): number => texts.filter((each) => each === text).length;
  const { repeated } = new OutputModel(usualRows.map((texts) => texts.join("\n"))).compare(rows.join("\n"));
  return repeated.filter(
    (text) => showsItem(text) && countIn(rows, text) > Math.max(1, ...usualRows.map((each) => countIn(each, text))),
  );
}

/** Returns the words of each value that tells an item from the others that were read. A number may be any count. */
function distinctiveValuesOf(sample: Sample): readonly string[] {
  const itemsOf = ({ call }: SeenCall): readonly Item[] =>
    call.tableNames.flatMap((table) => itemsIn(call.response, table));
  const callsByRead = Map.groupBy(
    sample.calls.filter(({ call }) => call.access !== "write"),
    callText,
  );
  return [...callsByRead.values()].flatMap((calls) => {
    const items = [...new Map(calls.flatMap(itemsOf).map((item) => [canonical(item), item])).values()];
    if (items.length < 2) return [];
    // A key such as "ITEM#tea" is shown without its prefix.
    const values = items.flatMap((item) => [
      ...new Set(valuesIn([item]).flatMap((text) => masked(text, sample).split("#").map(spacedWordsOf))),
    ]);
    return [...Map.groupBy(values, (value) => value)]
      .filter(([value, copies]) => copies.length === 1 && /\p{L}/u.test(value))
      .map(([value]) => value);
  });
}

/** Returns the text of a line and the address of its image. The target of a link is left out: it may be a cursor. */
function contentOf(line: string): string {
  return line
    .replaceAll(/<[^>]*>?/g, (tag) => ` ${/\ssrc=["']?([^\s"'>]+)/.exec(tag)?.[1] ?? ""} `)
    .replaceAll(/\s+/g, " ")
    .trim();
}

/** Returns the words with a space before and after each, so that `includes` finds only whole words. */
function spacedWordsOf(text: string): string {
  return ` ${text.match(/[\p{L}\p{N}]+/gu)?.join(" ") ?? ""} `;
}

function optionsOf(sample: Sample): FactOptions {
  return {
    placeholderByValue: sample.placeholders,
    now: lastOf(sample).ended,
    hasAllPaths: true,
    conceal: (text, name) => (isCredentialName(name) && text !== "" ? `#${digest(text, 8)}` : text),
  };
}
