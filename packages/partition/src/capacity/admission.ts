// Admission control for a replica's reads and writes (packages/capacity). It meters consumed capacity and, where the
// table's capacity is enforced, throttles requests once the partition has none left. Otherwise they are admitted and
// only counted, so that users see what DynamoDB would have throttled.
//
// A retry is never throttled: an earlier attempt may have been executed, and only the write path can find that out.
import { probe } from "@azimuth/foundation/probe.ts";
import type { HeatSplit } from "@azimuth/capacity/heat-split.ts";
import { initialPartitionCount } from "@azimuth/capacity/partition-count.ts";
import { nothingMetered, partitionCeiling, PartitionMeter, type Metered } from "@azimuth/capacity/partition-meter.ts";
import type { PartitionLimits } from "@azimuth/capacity/table-limits.ts";
import { throttled } from "@azimuth/capacity/throttling.ts";
import type { Throughput } from "@azimuth/model/table.ts";
import type { PointReadCommand, RangeReadCommand, WriteCommand } from "@azimuth/operations/operation.ts";
import { tokenOfBoundary, type SplitBlocker } from "@azimuth/placement/boundary.ts";
import type { PartitionDeps } from "../deps.ts";
import type { IndexWriteCommand } from "../indexes/index-writes.ts";
import type { ReplicaState } from "../replica-state.ts";
import type { PartitionReply, ReadRequest, WriteRequest } from "../requests.ts";
import { globalUnitsOf, isCharged, isThrottleable, unitsOf } from "./consumption.ts";
import { meterBatch } from "./index-charges.ts";
import { SharedReads } from "./shared-reads.ts";
import type { SplitCause } from "@azimuth/cluster/events/cluster-event.ts";

type Command = WriteCommand | PointReadCommand | RangeReadCommand;
type Done = (reply: PartitionReply) => void;
type Served = Extract<PartitionReply, { status: "ok" }>;
/** Executes the request. */
type Submit = (done: Done) => void;

export class Admission {
  readonly sharedReads: SharedReads | undefined;
  readonly #deps: PartitionDeps;
  readonly #state: ReplicaState;
  readonly #meter: PartitionMeter | undefined;
  /** The epoch of the range whose heat is measured. */
  #epoch: number;

  constructor(deps: PartitionDeps, state: ReplicaState) {
    const { capacity, clock } = deps;
    this.#deps = deps;
    this.#state = state;
    if (capacity !== undefined) this.#meter = new PartitionMeter({ clock, ...capacity }, capacity.ceiling);
    this.sharedReads = this.#meter && new SharedReads(clock, this.#meter);
    this.#epoch = state.descriptor.epoch;
  }

  /** Applies the limits that the table sets for itself, and the cluster's for the rest. */
  limitTo({ ceiling, heatWindowMs }: Partial<PartitionLimits>): void {
    const { capacity } = this.#deps;
    if (capacity === undefined) return;
    this.#meter?.limitTo(ceiling ?? capacity.ceiling, heatWindowMs ?? capacity.heatWindowMs);
    this.#meter?.divideInto(this.#partitionsOnDynamoDb(ceiling ?? capacity.ceiling));
  }

  /**
   * Returns the number of partitions by which the excess is counted. A table that is not enforced may have fewer than
   * DynamoDB would give it. Enforced limits, and those that the user has chosen, apply to this partition as it is.
   */
  #partitionsOnDynamoDb({ readUnits, writeUnits }: Throughput): number {
    const { tableId } = this.#state.descriptor;
    const table = this.#deps.findTable(tableId);
    const isStandard = readUnits === partitionCeiling.readUnits && writeUnits === partitionCeiling.writeUnits;
    if (table === undefined || !isStandard || this.#deps.capacity?.isEnforced(table) === true) return 1;
    const owner = table.indexes?.find(({ indexId }) => indexId === tableId) ?? table;
    return initialPartitionCount({ ...owner, billingMode: table.billingMode });
  }

  get metered(): Metered {
    return this.#meter?.metered ?? nothingMetered;
  }

  /** The boundary that divides the traffic of a partition that has been hot for long enough to split. */
  get splitAt(): string | undefined {
    const at = this.#heatSplit()?.at;
    if (at !== undefined) probe("a partition was too busy and its traffic could be divided");
    return at;
  }

  /** The time at which the heat is next evaluated. */
  get windowEndsAt(): number {
    return this.#meter?.windowEndsAt ?? Infinity;
  }

  /** Why such a partition has no `splitAt`. */
  get splitBlocker(): SplitBlocker | undefined {
    return this.#heatSplit()?.blocker;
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

  /** Meters a batch of an index's changes, and adds to the reply how long its sender must pause. */
  indexWritten({ changes, charge }: IndexWriteCommand, reply: PartitionReply): PartitionReply {
    if (reply.status !== "ok" || this.#meter === undefined || charge === undefined) return reply;
    this.#noteTraffic();
    const pauseMs = meterBatch(this.#meter, changes, charge);
    return pauseMs > 0 ? { status: "ok", outcome: { pauseMs } } : reply;
  }

  #noteTraffic(): void {
    this.#deps.capacity?.metered?.(this.#state.descriptor.partition);
  }

  #heatSplit(): HeatSplit | undefined {
    const {
      descriptor: range,
      statistics: { items },
      keySplitBlocker,
    } = this.#state;
    if (range.epoch !== this.#epoch) this.#meter?.restartWindow();
    this.#epoch = range.epoch;
    const table = this.#deps.findTable(range.tableId);
    const hasOneItemPerKey = table?.tableId === range.tableId && table.key.sort === undefined;
    return this.#meter?.split({ range, items, keyBlocker: hasOneItemPerKey ? "one-item" : keySplitBlocker });
  }

  #admit(command: Command, mayThrottle: boolean, done: Done, submit: Submit): void {
    const meter = this.#meter;
    if (meter === undefined || !isCharged(command)) return submit(done);
    const { indexPressure, descriptor } = this.#state;
    const direction = command.kind === "write" ? "write" : "read";
    const fullIndex = direction === "write" ? indexPressure.fullIndex(this.#deps.clock) : undefined;
    const part = meter.partOf(command.kind === "range-read" ? command.token : command.position.key);
    const isOver = fullIndex !== undefined || !meter.admits(direction, part);
    if (isOver) this.#noteTraffic();
    if (isOver && mayThrottle) {
      const { capacity, findTable } = this.#deps;
      const table = findTable(command.tableId);
      if (table !== undefined && capacity?.isEnforced(table) === true) {
        probe("a partition refused what was more than it may serve");
        if (fullIndex === undefined) meter.refused();
        else indexPressure.exceeded(true);
        const refused = throttled(table, fullIndex ?? descriptor.tableId, direction, "KeyRangeThroughput");
        return done({ status: "ok", outcome: { refused } });
      }
    }
    if (fullIndex !== undefined) indexPressure.exceeded(false);
    submit((reply) => {
      if (reply.status === "ok") this.#charge(meter, command, reply, isOver);
      done(reply);
    });
  }

  #charge(meter: PartitionMeter, command: Command, { outcome, firstKey }: Served, isOver: boolean): void {
    const units = unitsOf(command, outcome);
    this.#noteTraffic();
    if (command.kind !== "write") {
      const isRange = command.kind === "range-read";
      const key = isRange ? (firstKey ?? tokenOfBoundary(command.token)) : command.position.key;
      if (!command.consistent && !isOver) this.sharedReads!.add(units);
      return meter.consumed(command.consistent ? "read" : "eventual-read", units, key, { isOver, isRange });
    }
    meter.consumed("write", units, command.position.key, { isOver });
    const unitsByIndex = globalUnitsOf(command, outcome);
    if (unitsByIndex === undefined) return;
    const indexes = this.#deps.findTable(command.tableId)?.indexes ?? [];
    for (const { indexId, name } of indexes) {
      if (Object.hasOwn(unitsByIndex, name)) this.#state.indexPressure.consumed(indexId, unitsByIndex[name]!, isOver);
    }
    this.#state.indexPressure.keepOnly(indexes);
  }
}
