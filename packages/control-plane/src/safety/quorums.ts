// Lists the quorums of a Raft group with their defects (defects.ts), and compares those before a step with those after
// it. A group has at most a handful of voters, so every majority is examined.
import { defectsOfLink, defectsOfReplica, type Defect, type Effect, type Situation } from "./defects.ts";

export interface Quorum {
  readonly members: readonly number[];
  readonly defects: readonly Defect[];
}

/** Returns every smallest majority of the voters, including those that are unusable. */
export function quorumsOf(situation: Situation, group: number, voters: readonly number[]): readonly Quorum[] {
  const defectsByVoter = new Map(voters.map((voter) => [voter, defectsOfReplica(situation, group, voter)]));
  return subsetsOf(voters, (voters.length >> 1) + 1).map((members) => {
    const own = members.flatMap((member) => defectsByVoter.get(member) ?? []);
    if (own.some(isUnusable)) return { members, defects: own };
    const links = subsetsOf(members, 2).flatMap(([one = 0, other = 0]) => defectsOfLink(situation, one, other));
    return { members, defects: [...own, ...links] };
  });
}

function subsetsOf(values: readonly number[], size: number): readonly (readonly number[])[] {
  if (size === 0) return [[]];
  return values.flatMap((first, position) =>
    subsetsOf(values.slice(position + 1), size - 1).map((rest) => [first, ...rest]),
  );
}

export function isUnusable({ effect }: Defect): boolean {
  return effect === "unusable";
}

export function works({ defects }: Quorum): boolean {
  return !defects.some(isUnusable);
}

/**
 * Returns the defects that make the quorums `after` worse than those `before`. There are none if each quorum that works
 * before is matched by one that has no further effects, apart from the `harmless` ones.
 */
export function worsening(
  before: readonly Quorum[],
  after: readonly Quorum[],
  harmless: readonly Effect[] = [],
): readonly Defect[] {
  return before
    .filter(works)
    .flatMap(({ defects }) => lacking(after, [...harmless, ...defects.map(({ effect }) => effect)]));
}

/** Returns nothing if one of the quorums has only `tolerated` effects, and otherwise the other defects of them all. */
export function lacking(quorums: readonly Quorum[], tolerated: readonly Effect[]): readonly Defect[] {
  const remaining = quorums.map(({ defects }) => defects.filter(({ effect }) => !tolerated.includes(effect)));
  return remaining.some((defects) => defects.length === 0) ? [] : remaining.flat();
}

export function containing(quorums: readonly Quorum[], replica: number): readonly Quorum[] {
  return quorums.filter(({ members }) => members.includes(replica));
}
