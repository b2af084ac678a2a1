// Finds the acknowledged writes that last-writer-wins discarded: those on which the final version of their item is not
// based (item-versions.ts). DynamoDB reports such conflicts nowhere.
import { compareVersions } from "@azimuth/model/item-version.ts";
import { itemText } from "../traffic/item-text.ts";
import { isAcknowledged, type GlobalItem, type Version, type Written } from "./item-versions.ts";

export interface Discard {
  readonly discarded: Written;
  /** The first surviving write that is newer than the discarded write and all that were based on it. */
  readonly replacedBy: Version;
}

export interface Discards {
  /** In the order of the discarded writes. */
  readonly discards: readonly Discard[];
  /** The number of writes that may have been acknowledged and discarded, but whose evidence is incomplete. */
  readonly undecided: number;
}

/** `lacksRequests` has the regions whose request logs have gaps. */
export function findDiscards(items: readonly GlobalItem[], lacksRequests: ReadonlySet<string>): Discards {
  const all = items.map((item) => discardsOf(item, lacksRequests));
  return {
    discards: all.flatMap(({ discards }) => discards)
      .sort((one, other) => one.discarded.write.request.ended - other.discarded.write.request.ended),
    undecided: all.reduce((sum, { undecided }) => sum + undecided, 0),
  };
}

function discardsOf({ versions }: GlobalItem, lacksRequests: ReadonlySet<string>): Discards {
  const discards: Discard[] = [];
  let undecided = 0;
  /** The next older ancestor of the final version. */
  let expected: Version["parent"] = versions.at(-1);
  let survivor = expected as Version;
  const replacementByVersion = new Map<Version, Version>();
  for (const own of versions.toReversed()) {
    if (own === expected) {
      [survivor, expected] = [own, own.parent];
      continue;
    }
    // A deletion that no request made is an expiry by TTL.
    const mayBeAcknowledged = own.write === undefined &&
      (lacksRequests.has(own.version.region) || [...own.arrivals.values()].some(({ isDeletion }) => !isDeletion));
    const replacedBy = replacementByVersion.get(own) ?? survivor;
    if (own.parent && !replacementByVersion.has(own.parent)) replacementByVersion.set(own.parent, replacedBy);
    const isCertain = expected === null || (expected && compareVersions(expected.version, own.version) < 0);
    if (mayBeAcknowledged || (isAcknowledged(own) && !isCertain)) undecided++;
    else if (isAcknowledged(own) && !isRepetition(own, replacedBy)) discards.push({ discarded: own, replacedBy });
  }
  return { discards, undecided };
}

/** Whether both writes put the same item or delete it, as after a retry in another region. Nothing is lost then. */
function isRepetition(own: Version, other: Version): boolean {
  const isReplacement = ({ write }: Version): boolean =>
    write !== undefined && (write.isDeletion || write.part?.command.operation === "PutItem") &&
    write.part?.command["condition"] === undefined;
  const call = own.write?.request.invocation;
  const isSameCall = typeof call === "string" && call === other.write?.request.invocation;
  const isSameItem = own.after !== undefined && other.after !== undefined &&
    itemText(own.after) === itemText(other.after);
  return isSameItem && (isSameCall || (isReplacement(own) && isReplacement(other)));
}
