// Admission control for a replica's reads and writes (packages/capacity). It meters consumed capacity and, where the
// table's capacity is enforced, throttles requests once the partition has none left. Otherwise they are admitted and
// only counted, so that users see what DynamoDB would have throttled.
//
// A retry is never throttled: an earlier attempt may have been executed, and only the write path can find that out.
import { probe } from "@azimuth/foundation/probe.ts";
import { nothingMetered, PartitionMeter, type Metered } from "@azimuth/capacity/partition-meter.ts";
import type { PartitionLimits } from "@azimuth/capacity/table-limits.ts";
import { throttled } from "@azimuth/capacity/throttling.ts";
import type { PointReadCommand, RangeReadCommand, WriteCommand } from "@azimuth/operations/operation.ts";
import type { PartitionDeps } from "../deps.ts";
import type { ReplicaState } from "../replica-state.ts";
import type { PartitionReply, ReadRequest, WriteRequest } from "../requests.ts";
import { isWithin } from "../splits/split.ts";
import { isCharged, isThrottleable, unitsOf } from "./consumption.ts";
import type { SplitCause } from "@azimuth/cluster/events/cluster-event.ts";

type Command = WriteCommand | PointReadCommand | RangeReadCommand;
type Done = (reply: PartitionReply) => void;
/** Executes the request. */
type Submit = (done: Done) => void;

export class Admission {
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #meter: PartitionMeter | undefined;

  constructor(deps: PartitionDeps, state: ReplicaState) {
    const { capacity, clock } = deps;
    this.#deps = deps;
    this.#state = state;
    if (capacity !== undefined) this.#meter = new PartitionMeter({ clock, ...capacity }, capacity.ceiling);
  }

  /** Applies the limits that the table sets for itself, and the cluster's for the rest. */
  limitTo({ ceiling, heatWindowMs }: Partial<PartitionLimits>): void {
    const { capacity } = this.#deps;
    if (capacity === undefined) return;
    this.#meter?.limitTo(ceiling ?? capacity.ceiling, heatWindowMs ?? capacity.heatWindowMs);
  }

  get metered(): Metered {
    return this.#meter?.metered ?? nothingMetered;
  }

  /**
   * The token (partition key hash) that divides the traffic of a partition that has been hot for long enough to split.
   */
  get splitAt(): string | undefined {
    const at = this.#meter?.splitAt;
    if (at !== undefined) probe("a partition was too busy and its traffic could be divided");
    return at !== undefined && isWithin(this.#state.descriptor, at) ? at : undefined;
  }

  /** The load and the limit on which `splitAt` is based. */
  get splitCause(): SplitCause | undefined {
    return this.#meter && { cause: "throughput", ...this.#meter.heat };
  }

  write({ command, attempt }: WriteRequest<WriteCommand>, done: Done, submit: Submit): void {
    if (this.#state.readyTerm === 0) return submit(done);
    this.#admit(command, attempt === 0 && isThrottleable(command), done, submit);
  }

  read({ command }: ReadRequest<PointReadCommand | RangeReadCommand>, done: Done, submit: Submit): void {
    this.#admit(command, true, done, submit);
  }

  #admit(command: Command, mayThrottle: boolean, done: Done, submit: Submit): void {
    const meter = this.#meter;
    if (meter === undefined || !isCharged(command)) return submit(done);
    const direction = command.kind === "write" ? "write" : "read";
    const isOver = !meter.admits(direction);
    if (isOver && mayThrottle) {
      const { capacity, findTable } = this.#deps;
      const table = findTable(command.tableId);
      if (table !== undefined && capacity?.isEnforced(table) === true) {
        probe("a partition refused what was more than it may serve");
        meter.refused();
        const refused = throttled(table, this.#state.descriptor.tableId, direction, "KeyRangeThroughput");
        return done({ status: "ok", outcome: { refused } });
      }
    }
    submit((reply) => {
      if (reply.status === "ok") meter.consumed(direction, unitsOf(command, reply.outcome), tokenOf(command), isOver);
      done(reply);
    });
  }
}

function tokenOf(command: Command): string {
  return command.kind === "range-read" ? command.token : command.position.token;
}
