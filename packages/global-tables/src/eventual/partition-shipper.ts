// Watches one partition of a global table, and has its changes sent to each destination independently, so that an
// unreachable region does not delay the others.
//
// Every router watches every partition. The one to which the partition is assigned ships it. The others look less
// often, and help if a destination's checkpoints have not moved since: that router may be dead, or cut off.
import { pause } from "@azimuth/cluster/client/outcomes.ts";
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Token } from "@azimuth/operations/operation.ts";
import type { Destination, ReplicationStatus } from "@azimuth/operations/replication/partition-commands.ts";
import type { EventualDeps } from "./eventual-deps.ts";
import { pollMs, standbyPollMs } from "./limits.ts";
import { LocalPartitions, type ReplicatedTable } from "./local-partitions.ts";
import { logFailure } from "./messages.ts";
import type { ReplicationMetrics } from "./replication-metrics.ts";
import { Sender } from "./sender.ts";

export class PartitionShipper {
  readonly table: ReplicatedTable;
  /** Whether the partition is assigned to this router. */
  isAssigned = false;
  /** The partition's last known status. */
  status: ReplicationStatus | undefined;
  readonly #deps: EventualDeps;
  readonly #metrics: ReplicationMetrics;
  readonly #token: Token;
  readonly #senderById = new Map<string, Sender>();
  #isStopped = false;

  /** `token` is the partition's first. */
  constructor(deps: EventualDeps, metrics: ReplicationMetrics, table: ReplicatedTable, token: Token) {
    this.table = table;
    this.#deps = deps;
    this.#metrics = metrics;
    this.#token = token;
  }

  /** Runs until `stop`. It never rejects. */
  async run(): Promise<void> {
    const { clock, log } = this.#deps;
    const partitions = new LocalPartitions(this.#deps, this.table);
    for (let lookedAt = -Infinity; !this.#isStopped; await pause(clock, pollMs)) {
      if (!this.isAssigned && clock.now() - lookedAt < standbyPollMs) continue;
      try {
        const status = await partitions.read<ReplicationStatus>(this.#token, { operation: "ReplicationStatus" });
        if (!this.#isStopped) this.#follow(status);
      } catch (error) {
        logFailure(log, error);
      }
      lookedAt = clock.now();
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const sender of this.#senderById.values()) sender.stop();
  }

  #follow(status: ReplicationStatus): void {
    const before = this.status;
    this.status = status;
    for (const destination of status.destinations) {
      if (this.isAssigned || isStalled(before, destination)) {
        this.#senderTo(destination).follow(status.queued, destination);
      }
    }
    for (const [id, sender] of this.#senderById) {
      if (status.destinations.some((destination) => destination.id === id)) continue;
      sender.stop();
      this.#senderById.delete(id);
    }
  }

  #senderTo({ id, region }: Destination): Sender {
    let sender = this.#senderById.get(id);
    if (sender === undefined) {
      const config = { table: this.table, token: this.#token, destination: { id, region } };
      this.#senderById.set(id, (sender = new Sender(this.#deps, this.#metrics, config)));
    }
    return sender;
  }
}

/** Returns whether work that was waiting in an earlier status has made no progress. */
function isStalled(earlier: ReplicationStatus | undefined, { id, sent, copy }: Destination): boolean {
  const before = earlier?.destinations.find((each) => each.id === id);
  if (earlier === undefined || before === undefined) return false;
  if (before.sent < earlier.queued && before.sent === sent) return true;
  return copy !== null && before.copy !== null && toHex(copy.from) === toHex(before.copy.from);
}
