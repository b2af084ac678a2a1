// Finds lost updates: a write is computed from a read, has no condition, and overwrites what another write changed
// after that read. Replicas of one service look like one client, so the detector goes by the item's history.
//
// A request does not say whether its values were computed from a read, and overwriting is correct for a cache. A
// finding is therefore certain only with one of three signs:
//
// - A collection keeps all members that were read and gains one, but lacks a member that the other write added.
// - A counter takes the same step from the same value in both writes, or a number that only ever grows or shrinks is
//   set back by the client that read it later. Growth alone is no sign, because users may send growing values.
// - A whole item is put back with an attribute as it was read, although the other write had changed it.
//
// Any other overwritten number gives a warning, unless its writer shows that it needs no read (unread-values.ts).
import type { AttributeValue, Item } from "@azimuth/model/attribute-value.ts";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import { keyNames } from "@azimuth/model/key.ts";
import { equalValues } from "@azimuth/model/value-compare.ts";
import { expectedItem } from "@azimuth/operations/items/expected-item.ts";
import type { WriteCommand } from "@azimuth/operations/operation.ts";
import { lostUpdateFix } from "@azimuth/problems/advice/fixes.ts";
import { membersOf } from "../../evidence/traffic/attribute-members.ts";
import { isLate } from "../../evidence/traffic/injected-effects.ts";
import type { ItemHistory, ItemRead, ItemWrite } from "../../evidence/traffic/item-histories.ts";
import { seenItem } from "../../evidence/traffic/seen-item.ts";
import type { Traffic } from "../../evidence/traffic/traffic.ts";
import { accumulatedBy, assignedBy } from "../../evidence/traffic/written-attributes.ts";
import type { Finding } from "../../measure/findings/finding.ts";
import { keyText, showOtherCall, showRequest, timeText } from "../../measure/findings/show-request.ts";
import type { Tolerate } from "../../measure/tolerances.ts";
import { counterStepsMin, lookBackCount, sameDirectionShare, staleMsMax } from "../../spec/thresholds.ts";
import { likenessToTime } from "./time-likeness.ts";
import { findUnreadValues, type IsUnread } from "./unread-values.ts";

/**
 * A write without a condition that would detect a change, with the latest reads of its item before it, newest first.
 */
interface BlindWrite {
  readonly write: ItemWrite;
  readonly assigned: Item;
  readonly reads: readonly (ItemRead & { readonly seen: Item })[];
  readonly earlier: readonly ItemWrite[];
}

/** What all writes to a table show about its attributes. */
interface Patterns {
  readonly accumulating: ReadonlySet<string>;
  readonly isUnread: IsUnread;
}

type Level = Finding["level"];

export function findLostUpdates({ items }: Traffic, tolerate?: Tolerate): readonly Finding[] {
  const blind = [...items.values()].flatMap(blindWritesOf);
  if (blind.length === 0) return [];
  const isUnread = findUnreadValues([...items.values()]);
  return [...Map.groupBy(blind, ({ write }) => write.part.table.name).values()].flatMap((ofTable) => {
    const accumulating = accumulatingAttributes(ofTable);
    return ofTable.flatMap((each) => detect(each, { accumulating, isUnread }, tolerate) ?? []);
  });
}

function blindWritesOf({ writes, reads }: ItemHistory): readonly BlindWrite[] {
  const byEnd = reads.toSorted((one, other) => one.request.ended - other.request.ended);
  let count = 0;
  return writes.flatMap((write, at) => {
    while (Number(byEnd[count]?.request.ended) <= write.request.began) count++;
    // A condition without a value, such as attribute_exists, does not notice a change.
    const condition = String(write.part.command["condition"] ?? "");
    const isGuarded = condition === expectedItem || /:|\battribute_not_exists\s*\(/.test(condition);
    if (!write.isCertain || count === 0 || isGuarded) return [];
    return [
      {
        write,
        assigned: assignedBy(write.part.command as WriteCommand),
        reads: byEnd
          .slice(Math.max(0, count - lookBackCount), count)
          .reverse()
          .flatMap((read) => {
            const seen = seenItem(read);
            return seen === undefined ? [] : [{ ...read, seen }];
          }),
        earlier: writes
          .slice(Math.max(0, at - lookBackCount), at)
          .reverse()
          .filter(
            ({ isCertain, request }) =>
              isCertain && (request.invocation === null || request.invocation !== write.request.invocation),
          ),
      },
    ];
  });
}

/** Returns the numeric attributes that nearly every write moves in the same direction from the value read. */
function accumulatingAttributes(writes: readonly BlindWrite[]): ReadonlySet<string> {
  const steps = writes.flatMap(({ write, assigned, reads: [read] }) =>
    [...assigned].flatMap(([name, value]) => {
      const step = amountOf(value, write) - amountOf(read?.seen.get(name), write);
      return Number.isNaN(step) || step === 0 ? [] : [{ name, isUp: step > 0 }];
    }),
  );
  return new Set(
    [...Map.groupBy(steps, ({ name }) => name)]
      .filter(([, own]) => {
        const up = own.filter(({ isUp }) => isUp).length;
        return own.length >= counterStepsMin && Math.max(up, own.length - up) >= sameDirectionShare * own.length;
      })
      .map(([name]) => name),
  );
}

function detect(blind: BlindWrite, patterns: Patterns, tolerate?: Tolerate): Finding | undefined {
  const findings = blind.reads.flatMap((basis, age) =>
    blind.earlier.flatMap((other) => {
      const isConsistent = basis.part.command["consistent"] === true;
      // A write whose response was held back had been applied long before it ended.
      const appliedAt = isLate(other.request) ? other.request.began : other.request.ended;
      if (appliedAt < basis.request.began - (isConsistent ? 0 : staleMsMax)) return [];
      // After an eventually consistent read, only the latest write can be shown to be missing from it.
      if (appliedAt < basis.request.began && other !== blind.earlier[0]) return [];
      const lost = lostAttributes(blind, basis, other, { isLatestRead: age === 0, ...patterns }, tolerate);
      const certain = lost.filter(([, level]) => level === "error");
      const names = (certain.length > 0 ? certain : lost).map(([name]) => name).sort();
      return lost.length === 0
        ? []
        : [describe(blind.write, other, basis, names, certain.length > 0 ? "error" : "warning")];
    }),
  );
  return findings.find(({ level }) => level === "error") ?? findings[0];
}

function lostAttributes(
  { write, assigned, reads }: BlindWrite,
  basis: BlindWrite["reads"][number],
  other: ItemWrite,
  { isLatestRead, accumulating, isUnread }: Patterns & { readonly isLatestRead: boolean },
  tolerate?: Tolerate,
): readonly (readonly [name: string, level: Level])[] {
  const { seen } = basis;
  const command = other.part.command as WriteCommand;
  const theirs = other.after ? decodeItem(other.after) : assignedBy(command);
  const added = accumulatedBy(command);
  const keys = keyNames(write.part.table.key);
  const isPut = write.part.command.operation === "PutItem";
  const changesOthers = [...assigned].some(([name, value]) => !keys.includes(name) && !isSame(value, seen.get(name)));
  // A program that reads once and writes twice knows its first write. Two workers need a read each.
  const isUnaware =
    isLatestRead &&
    (other.request.client !== write.request.client ||
      added.length > 0 ||
      basis.request.began >= other.request.ended ||
      reads.some((read) => read !== basis && isSameItem(read.seen, seen)));
  const hasReadLater =
    basis.request.client === write.request.client &&
    reads.every(
      (read) => read === basis || read.request.client !== write.request.client || !isSameItem(read.seen, seen),
    );
  const levelOf = (name: string): Level | undefined => {
    const [read, their, mine] = [seen.get(name), theirs.get(name), assigned.get(name)];
    const isChanged = their === undefined ? basis.request.ended <= other.request.began : !isSame(read, their);
    if (keys.includes(name) || !isChanged || (mine === undefined && !isPut)) return undefined;
    if (dropsMember(read, their, mine)) {
      // If the write also extends a later read, it was computed from that one, and another write dropped the member.
      const hasLaterBasis = reads
        .slice(0, reads.indexOf(basis))
        .map((later) => later.seen.get(name))
        .some((later) => extendsCollection(mine, later) && extendsCollection(later, read));
      return !hasLaterBasis && (isUnaware || Number(membersOf(read)?.length) > 0) ? "error" : undefined;
    }
    if (!isUnaware) return undefined;
    const compared = isSame(mine, read) ? [their] : [read, mine];
    const times = compared.map((value) => likenessToTime(value, write));
    if (times.includes("near")) {
      tolerate?.("timestamp", `${write.part.table.name}.${name}`);
      return undefined;
    }
    const certain = times.includes("far") ? "warning" : "error";
    if (isSame(mine, read)) return isPut && changesOthers && seen.size > 0 ? certain : undefined;
    const [step, theirStep] = [mine, their].map((value) => amountOf(value, write) - amountOf(read, write));
    if (Number.isNaN(step)) return undefined;
    const isCounter = Math.abs(Number(step)) === 1 && Math.abs(Number(theirStep)) === 1;
    if (isCounter || (accumulating.has(name) && step === theirStep) || added.includes(name)) return certain;
    if (isUnread(write, name)) return undefined;
    const isSetBack = hasReadLater && Math.abs(Number(step)) < Math.abs(Number(theirStep));
    return accumulating.has(name) && isSetBack ? certain : "warning";
  };
  return [...new Set([...theirs.keys(), ...added])].flatMap((name) => {
    const level = levelOf(name);
    return level === undefined ? [] : [[name, level] as const];
  });
}

/** Whether both writes extended the collection that was read, and the later one lacks the earlier one's member. */
function dropsMember(read?: AttributeValue, their?: AttributeValue, mine?: AttributeValue): boolean {
  return (
    extendsCollection(mine, read) &&
    extendsCollection(their, read) &&
    !containsAll(mine, their) &&
    !containsAll(their, mine)
  );
}

function extendsCollection(longer: AttributeValue | undefined, shorter: AttributeValue | undefined): boolean {
  return Number(membersOf(longer)?.length) > Number(membersOf(shorter)?.length) && containsAll(longer, shorter);
}

function containsAll(whole: AttributeValue | undefined, part: AttributeValue | undefined): boolean {
  const members = new Set(membersOf(whole));
  return membersOf(part)?.every((member) => members.has(member)) ?? false;
}

function isSameItem(one: Item, other: Item): boolean {
  return one.size === other.size && [...one].every(([name, value]) => isSame(value, other.get(name)));
}

function isSame(one: AttributeValue | undefined, other: AttributeValue | undefined): boolean {
  return one === undefined || other === undefined ? one === other : equalValues(one, other);
}

/** Returns NaN if the value is not a number, or is a timestamp. Every write sets that anew, so nothing is lost. */
function amountOf(value: AttributeValue | undefined, write: ItemWrite): number {
  return value?.type === "N" && likenessToTime(value, write) !== "near" ? Number(value.value) : NaN;
}

function describe(write: ItemWrite, other: ItemWrite, basis: ItemRead, attributes: string[], level: Level): Finding {
  const {
    request,
    part: { table, key },
  } = write;
  const names = attributes.map((name) => `"${name}"`).join(" and ");
  const cause = level === "error" ? "it was computed from the read" : "it may have been computed from the read";
  // Of two calls that overlap, it is only known that the first was applied before the second had ended.
  const [at, otherAt] =
    other.request.ended <= request.began ? [request.began, other.request.ended] : [request.ended, other.request.began];
  return {
    type: "lost update",
    level,
    table: table.name,
    key,
    attributes,
    message:
      `${request.operation} on ${table.name} (${keyText(key)}) at ${timeText(at)} undid what ` +
      `another call had written to ${names} at ${timeText(otherAt)}: ${cause} at ` +
      `${timeText(basis.request.ended)}, which lacked that write, and it had no condition.`,
    fix: lostUpdateFix,
    requests: [showRequest(basis.request), showOtherCall(other.request), showRequest(request)],
  };
}
