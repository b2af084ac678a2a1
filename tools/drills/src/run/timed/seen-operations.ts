// Follows the operations that others begin during a drill, from the command line or in the console. The console knows
// them, and the drill's own too, which this list leaves out.
import type { Clock } from "@azimuth/foundation/clock.ts";
import {
  describeOperation,
  describeProgress,
  type Operation,
  type OperationCourse,
  type SeenOperation,
} from "@azimuth/operator/operations/operation.ts";
import type { OperationTimeline } from "@azimuth/operator/operations/operation-timeline.ts";
import type { LoggedFault } from "../../evidence/logged-fault.ts";
import { estimateClockOffset } from "../../evidence/traffic/router-clock.ts";

/** The time after an operation in which its effects, such as the moves after an undo, are attributed to it. */
const aftermathMs = 3_000;

export class SeenOperations {
  readonly #timeline: OperationTimeline | undefined;
  readonly #clock: Clock;
  readonly #onNews: (message: string) => void;
  readonly #began: number;
  readonly #seenById = new Map<string, { readonly seen: SeenOperation; readonly logged: LoggedFault }>();
  readonly #own: ((operation: SeenOperation) => boolean)[] = [];

  constructor(timeline: OperationTimeline | undefined, clock: Clock, onNews: (message: string) => void) {
    this.#timeline = timeline;
    this.#clock = clock;
    this.#onNews = onNews;
    this.#began = clock.wallNow();
  }

  get logged(): readonly LoggedFault[] {
    return [...this.#seenById.values()].map(({ logged }) => logged);
  }

  /** Makes polling skip the operations that the drill logs itself. */
  own(isOwn: (operation: SeenOperation) => boolean): void {
    this.#own.push(isOwn);
  }

  async poll(isFinal: boolean): Promise<void> {
    const sentAt = this.#clock.wallNow();
    const reply = await this.#timeline?.list(isFinal);
    if (reply === undefined) return;
    const now = this.#clock.wallNow();
    const aheadMs = estimateClockOffset(reply.now, { sentAt, receivedAt: now });
    for (const seen of reply.operations) {
      const known = this.#seenById.get(seen.id)?.seen;
      if (known === undefined && (seen.since - aheadMs < this.#began || this.#own.some((isOwn) => isOwn(seen))))
        continue;
      if (known !== undefined && known.ended !== null) continue;
      if (known?.state !== seen.state) this.#onNews(`${describeProgress(seen, seen)}.`);
      const logged = loggedOperation(seen, seen, { now, aheadMs });
      this.#seenById.set(seen.id, { seen, logged: { ...logged, isByHand: true, isOptional: true } });
    }
  }
}

/** The clock of the course is `aheadMs` ahead of this process's, whose time is `now`. */
export function loggedOperation(
  { change, target }: Operation,
  { state, reason, since, ended, waits }: OperationCourse,
  { now, aheadMs = 0 }: { readonly now: number; readonly aheadMs?: number },
): LoggedFault {
  const timeOf = (at: number | null): number => (at === null ? now : at - aheadMs);
  return {
    fault: describeOperation({ change, target }),
    spec: { kind: "node", change, target },
    processes: [],
    began: timeOf(since),
    ended: timeOf(ended),
    until: timeOf(ended) + aftermathMs,
    operation: {
      state,
      reason,
      waits: waits.map((wait) => ({ began: timeOf(wait.since), ended: timeOf(wait.ended), reason: wait.reason })),
    },
  };
}
