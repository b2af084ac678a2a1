// Admission control between the router's request pipeline and the partitions. It meters the capacity that each command
// (a validated read or write) consumes on its table and indexes and, where limits are enforced, throttles commands once
// the capacity is used up (packages/capacity). A command throttled here gets the same outcome as one throttled by a
// partition, so a batch returns it as unprocessed and a transaction is cancelled.
import type { ControlClient } from "@azimuth/cluster/control/control-client.ts";
import type { Dispatcher, DispatchResult } from "@azimuth/cluster/delivery/dispatch.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { leasePeriodMs } from "@azimuth/capacity/lease.ts";
import { isEnforced, type Enforcement } from "@azimuth/capacity/enforcement.ts";
import type { Direction } from "@azimuth/capacity/partition-meter.ts";
import { TableBudgets } from "@azimuth/capacity/table-budgets.ts";
import { tableLimit } from "@azimuth/capacity/table-limit.ts";
import { throttled, type Throttled } from "@azimuth/capacity/throttling.ts";
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import type { Outcome, PointReadCommand, RangeReadCommand, WriteCommand } from "@azimuth/operations/operation.ts";
import type { TableOrIndexUsage } from "@azimuth/operator/capacity-report.ts";
import { globalUnitsOf, isCharged, isThrottleable, unitsOf } from "@azimuth/partition/capacity/consumption.ts";
import type { UnitsMeter } from "../metrics/request-meter.ts";
import { TableUsage } from "./table-usage.ts";

export interface TableAdmissionDeps {
  readonly clock: Clock;
  readonly follower: MapFollower;
  readonly controlClient: ControlClient;
  readonly router: string;
  /** The default for tables without their own setting. */
  readonly enforcement: Enforcement;
  /** Receives the same usage for CloudWatch. */
  readonly meter?: UnitsMeter;
}

type Command = WriteCommand | PointReadCommand | RangeReadCommand;
type Done = (result: DispatchResult) => void;

export class TableAdmission {
  readonly #deps: TableAdmissionDeps;
  readonly #budgets = new TableBudgets();
  readonly #usage: TableUsage;
  #timer: Timer | undefined;
  /** The lease in flight. An early one delays the periodic one. */
  #renewing: "all" | "due" | undefined;
  #isPeriodOver = false;

  constructor(deps: TableAdmissionDeps) {
    this.#deps = deps;
    this.#usage = new TableUsage(deps.clock, deps.meter);
  }

  start(): void {
    this.#timer = this.#deps.clock.every(leasePeriodMs, () => {
      this.#renewLeases("all");
      this.#usage.maybeDropDeleted((table, index) => {
        const found = this.#deps.follower.tableByName(table);
        return index === undefined ? found !== undefined : found?.indexes?.some(({ name }) => name === index) === true;
      });
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  usage(): readonly TableOrIndexUsage[] {
    const names = new Set(Array.from(this.#deps.follower.map().tables, ({ name }) => name));
    return this.#usage.all((table) => names.has(table));
  }

  /** Wraps a dispatcher so that its commands are metered and, if necessary, throttled. */
  before(dispatcher: Dispatcher): Dispatcher {
    return {
      write: (command, context, done) =>
        this.#admit(command, context.firstAttempt === 0, done, (response) =>
          dispatcher.write(command, context, response),
        ),
      read: (command, token, context, done) => {
        // Reads of streams use none of a table's capacity.
        if (command.kind === "stream-read") return dispatcher.read(command, token, context, done);
        this.#admit(command, true, done, (response) => dispatcher.read(command, token, context, response));
      },
    };
  }

  #admit(command: Command, mayThrottle: boolean, done: Done, deliver: (done: Done) => void): void {
    const table = isCharged(command) ? this.#deps.follower.tableOwning(command.tableId) : undefined;
    if (table === undefined) return deliver(done);
    const direction = command.kind === "write" ? "write" : "read";
    // A page of a Query that continues in a second partition was admitted at the first.
    const isContinued = command.earlierBytes !== undefined;
    const spent = isContinued ? undefined : this.#budgets.spentFor(table, command.tableId, direction);
    if (spent !== undefined) {
      const refused = throttled(table, spent.owner, direction, tableLimit(table, spent.owner, direction).kind);
      const isThrottled = mayThrottle && isThrottleable(command) && isEnforced(table, this.#deps.enforcement);
      this.#exceeded(table, refused, isThrottled ? "throttled" : "over");
      if (isThrottled) {
        this.#budgets.refused(spent);
        return done({ kind: "ok", outcome: { refused }, answeredBy: undefined, lastToken: undefined });
      }
    }
    deliver((result) => {
      if (result.kind === "ok") this.#charge(table, command, direction, result.outcome, spent !== undefined);
      if (this.#budgets.isLeaseDue) this.#renewLeases("due");
      done(result);
    });
  }

  #charge(table: TableDefinition, command: Command, direction: Direction, outcome: Outcome, isOver: boolean): void {
    const { tableId, name, indexes = [] } = table;
    // A partition throttled the command: it consumed nothing, and the reasons name the table or index.
    const reasons = outcome.refused?.reasons;
    if (reasons !== undefined) {
      this.#exceeded(table, { reasons }, "throttled");
      return;
    }
    const index = indexes.find(({ indexId }) => indexId === command.tableId);
    const units = unitsOf(command, outcome);
    // The last units are the estimate for throttled requests, and the end of a continued Query may cost none.
    if (units > 0) this.#budgets.used({ tableId, owner: command.tableId, direction }, units, isOver);
    this.#usage.consumed(name, index?.name, direction, units);
    const global = globalUnitsOf(command, outcome);
    for (const indexName in global) {
      const owner = indexes.find((each) => each.name === indexName)?.indexId;
      if (owner === undefined) continue;
      this.#budgets.used({ tableId, owner, direction }, global[indexName]!, isOver);
      this.#usage.consumed(name, indexName, direction, global[indexName]!);
    }
  }

  #exceeded(table: TableDefinition, { reasons }: Pick<Throttled, "reasons">, kind: "throttled" | "over"): void {
    for (const { reason, resource } of reasons) {
      this.#usage.exceeded(table.name, resource.split("/index/")[1], kind, reason);
    }
  }

  /** Asks the control plane, which holds the token buckets of all routers, for this router's next share. */
  #renewLeases(which: "all" | "due"): void {
    if (which === "all") this.#isPeriodOver = this.#renewing === "due";
    if (this.#renewing !== undefined) return;
    const draws = this.#budgets.leaseRequests(which);
    if (draws.length === 0) return;
    this.#renewing = which;
    const { controlClient, router } = this.#deps;
    const options = { trace: "", deadlineMs: leasePeriodMs, isIdempotent: false };
    controlClient.send({ operation: "DrawCapacity", router, draws }, options, (result) => {
      this.#renewing = undefined;
      this.#budgets.applyGrants(draws, result.status === "ok" ? result.outcome.grants : undefined);
      if (this.#isPeriodOver) this.#renewLeases("all");
      else if (this.#budgets.isLeaseDue) this.#renewLeases("due");
    });
  }
}
