// Finds the peers that keep falling silent, whether they hang, crash or are cut off. A node cannot know that of itself,
// so its peers tell it. Time is counted in the health monitor's periods, which exclude a stall of this process.

/** The whole periods without a message that make an absence. */
const absentPeriods = 2;
/** The periods of presence after which an absence is forgotten. */
const rememberedPeriods = 120;

interface Presence {
  silentPeriods: number;
  /** The periods since the last absence ended. */
  presentPeriods: number;
  /** The periods for which the peer must be present to be stable again. */
  probationPeriods: number;
}

export class PeerAbsences {
  readonly #presenceByNode = new Map<number, Presence>();

  heard(node: number): void {
    const presence = this.#presenceByNode.get(node);
    if (presence !== undefined) presence.silentPeriods = -1;
    else this.#presenceByNode.set(node, { silentPeriods: -1, presentPeriods: Infinity, probationPeriods: 0 });
  }

  endPeriod(peers: ReadonlySet<number>): void {
    for (const [node, presence] of this.#presenceByNode) {
      if (!peers.has(node)) this.#presenceByNode.delete(node);
      if (++presence.silentPeriods < absentPeriods) presence.presentPeriods++;
      if (presence.silentPeriods !== absentPeriods) continue;
      // A peer that stays twice as long as the last time has probably recovered.
      const { presentPeriods, probationPeriods } = presence;
      const isRepeated = presentPeriods <= rememberedPeriods;
      presence.probationPeriods = isRepeated ? Math.max(2 * presentPeriods, probationPeriods - presentPeriods) : 0;
      presence.presentPeriods = 0;
    }
  }

  isUnstable(node: number): boolean {
    const presence = this.#presenceByNode.get(node);
    return presence !== undefined && presence.presentPeriods < presence.probationPeriods;
  }
}
