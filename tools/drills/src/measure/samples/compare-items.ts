// Compares what a request has changed with what the same step changes without a fault. No data is reset, so each
// change is first made relative: a number becomes its increase, a list its growth, and the user's values and the times
// become placeholders. The data model of fault search then masks what still varies.
import type { Change } from "@azimuth/harness/data/database.ts";
import { canonical, isEqualValue, valuesIn, type Item, type Value } from "@azimuth/harness/data/item.ts";
import { DataModel, type ItemDifference } from "@azimuth/problems/compare/data-model.ts";
import { wildcard } from "@azimuth/problems/compare/masks.ts";
import { isGenerated } from "@azimuth/problems/compare/value-forms.ts";
import { findVersions, versionTest } from "@azimuth/problems/compare/versions.ts";
import { generalized } from "@azimuth/zonal-service/traffic/facts.ts";
import { itemIdOf, lastOf, writesOf, type Sample } from "../../evidence/samples/sample.ts";

export interface ItemComparison {
  readonly differences: readonly [ItemDifference, ...ItemDifference[]];
  /** Whether a number of items, an amount or the length of a list differs, and not only a text. */
  readonly isInAmount: boolean;
  /** Whether the request has changed nothing in the table of the first difference. */
  readonly isUnchanged: boolean;
  /** A table in which the request has created more items than usual, with their keys. */
  readonly surplus: { readonly table: string; readonly keys: readonly Item[] } | undefined;
}

const digitsMax = 9;

/** Returns undefined if the items are as usual, or are not known. */
export function compareItems(references: readonly Sample[], sample: Sample): ItemComparison | undefined {
  if (![sample, ...references].every(hasKnownChanges)) return undefined;
  const model = modelOf(references, versionsOf(references));
  const changes = relativeChangesOf(sample);
  const { anomalies } = model.compare(changes);
  const [first, ...others] = anomalies.length === 0 ? [] : model.differences(changes);
  if (first === undefined) return undefined;
  const created = (own: Sample, name: string): readonly Item[] =>
    changesOf(own)
      .filter(({ table, before }) => table.name === name && before === undefined)
      .map(({ key }) => key);
  const surplus = changes
    .map(({ table: { name } }) => ({ table: name, keys: created(sample, name) }))
    .find(({ table, keys }) => keys.length > Math.max(1, ...references.map((each) => created(each, table).length)));
  return {
    differences: [first, ...others],
    surplus,
    isInAmount: anomalies.some((name) => /^(count|sum) /.test(name)),
    isUnchanged: changes.every(({ table }) => table.name !== first.table),
  };
}

/** Returns the versions and sequences, as "Table.attribute", whose higher value `compareItems` accepts. */
export function findHigherVersions(references: readonly Sample[], sample: Sample): readonly string[] {
  const versions = versionsOf(references);
  if (versions.size === 0 || ![sample, ...references].every(hasKnownChanges)) return [];
  const changes = relativeChangesOf(sample);
  // A race may end like either order of its requests.
  const [closest] = [...Map.groupBy(references, ({ order }) => order).values()]
    .map((own) => modelOf(own, versions).compare(changes))
    .toSorted(
      (one, other) =>
        one.anomalies.length - other.anomalies.length || one.higherCounters.length - other.higherCounters.length,
    );
  return closest?.higherCounters ?? [];
}

function versionsOf(references: readonly Sample[]): ReadonlySet<string> {
  return new Set(
    references.flatMap((each) => [
      ...findVersions(
        each.calls.map(({ call }) => call),
        "name",
        lastOf(each).ended,
      ),
      ...sequencesOf(each),
    ]),
  );
}

function modelOf(references: readonly Sample[], versions: ReadonlySet<string>): DataModel {
  return new DataModel(references.map(relativeChangesOf), {
    naming: "name",
    workers: 1,
    isVersion: versionTest(versions, {}),
  });
}

export function hasKnownChanges({ calls }: Sample): boolean {
  return calls.every(({ hasUnknownChanges }) => !hasUnknownChanges);
}

/** Returns one change for each item. What others have written between the request's writes is left out. */
export function changesOf(sample: Sample): readonly Change[] {
  const all = writesOf(sample)
    .toSorted((one, other) => one.call.ended - other.call.ended)
    .flatMap(({ changes }) => changes);
  return [...Map.groupBy(all, itemIdOf).values()]
    .map((own) => own.reduce((sum, next) => ({ ...sum, after: applied(sum.after, next) })))
    .filter(({ before, after }) => canonical(before) !== canonical(after));
}

function applied(item: Item | undefined, { before, after }: Change): Item | undefined {
  if (item === undefined || before === undefined || after === undefined) return after;
  return Object.fromEntries(
    Object.keys({ ...item, ...after })
      .map((name) => [name, (isEqualValue(before[name], after[name]) ? item : after)[name]])
      .filter(([, value]) => value !== undefined),
  ) as Item;
}

/** Returns the counters whose new value becomes part of a later key. A gap in such a sequence does no harm. */
function sequencesOf(sample: Sample): readonly string[] {
  const writes = writesOf(sample).map(({ call }) => call);
  return writes.flatMap(({ response, tableNames }, position) => {
    const words = writes
      .slice(position + 1)
      .flatMap(({ items = [] }) => valuesIn(items.map(({ key }) => key)))
      .flatMap((text) => /(?:^|[^\w])0*(\d+)$/.exec(text)?.[1] ?? []);
    return Object.entries((response?.["Attributes"] ?? {}) as Item)
      .filter(([, { N = "" }]) => words.includes(N))
      .map(([name]) => `${tableNames[0]} ${name}`);
  });
}

export function relativeChangesOf(sample: Sample): readonly Change[] {
  const general = (text: string): string =>
    generalized(text, { placeholderByValue: sample.placeholders, now: lastOf(sample).ended });
  return changesOf(sample).flatMap(({ table, key: given, before, after }) => {
    // The masks learn only from written items, and so would take the random key of a deleted one for a difference.
    const key = relativeItem(
      {},
      given,
      after ? general : (text) => general(text).replaceAll(/[\w-]+/g, (word) => (isGenerated(word) ? wildcard : word)),
    );
    const changed = after && relativeItem(before ?? {}, after, general);
    // A write that has only renewed a time changes nothing if it falls into the same second as the one before.
    return changed !== undefined && Object.keys(changed).length === 0
      ? []
      : [{ table, key, before: before && key, after: changed && { ...changed, ...key } }];
  });
}

function relativeItem(before: Item, after: Item, general: (text: string) => string): Item {
  return Object.fromEntries(
    Object.keys({ ...before, ...after }).flatMap((name) => {
      const value = isEqualValue(before[name], after[name])
        ? undefined
        : relativeValue(before[name], after[name], general);
      return value === undefined ? [] : [[general(name), value]];
    }),
  );
}

function relativeValue(
  before: Value | undefined,
  after: Value | undefined,
  general: (text: string) => string,
): Value | undefined {
  if (after === undefined) return { S: "(removed)" };
  if (after.M !== undefined) {
    const M = relativeItem(before?.M ?? {}, after.M, general);
    return Object.keys(M).length === 0 ? undefined : { M };
  }
  const [old = [], list] = [before, after].map((each) => each?.L ?? each?.SS ?? each?.NS ?? each?.BS);
  if (list !== undefined) {
    const changed = after.L?.flatMap((each, position) =>
      isEqualValue(before?.L?.[position], each) ? [] : (relativeValue(before?.L?.[position], each, general) ?? []),
    );
    const isShifted = old.length > 0 && list.length !== old.length;
    const length = { N: String(list.length - old.length) };
    return { M: changed === undefined || isShifted ? { length } : { length, elements: { L: changed } } };
  }
  const text = after.S ?? after.N;
  if (text === undefined) return after;
  if (before !== undefined && general(text) === general(before.S ?? before.N ?? "")) return undefined;
  if (after.N === undefined || general(text) !== text) return { S: general(text) };
  return before?.N === undefined ? after : { N: String(Number((Number(text) - Number(before.N)).toFixed(digitsMax))) };
}
