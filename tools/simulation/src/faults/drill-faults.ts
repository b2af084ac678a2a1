// Injects the faults of the catalog (packages/faults) into the simulator, for drills (scripted fault experiments) and
// the lab (the simulator in a browser). The simulated world applies process, network, clock and sync faults. Any other
// is delivered to the simulated process, which injects it with the same code as a real one. The tables of a drill's
// load do not exist here, so the leader of an unknown table is the node that leads most partitions.
import { isCatalogFault, withStartTimes, type DrillStep } from "@azimuth/drills/spec/drill.ts";
import { atTime, type DeliveredFault } from "@azimuth/faults/active-faults.ts";
import type { DeliveredKind } from "@azimuth/faults/catalog.ts";
import { isInstant } from "@azimuth/faults/fault-properties.ts";
import type { Fault, FaultSpec } from "@azimuth/faults/fault.ts";
import { isEligible, nameOf, standardNameOf } from "@azimuth/faults/fault-names.ts";
import { needsSharedCount } from "@azimuth/faults/fault-selector.ts";
import { legacyKind } from "@azimuth/faults/legacy-names.ts";
import type { FaultPeriod } from "@azimuth/faults/ramp.ts";
import { busiestLeader, tableLedBy } from "@azimuth/faults/targets.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import type { World } from "../world/world.ts";
import { damageDatabase, damageLog, damageValue, scrubUntilEqual } from "./disk-damage.ts";
import { Holds, type Undo } from "./holds.ts";

type NetworkFault = Extract<Fault, { readonly kind: "cut" | "delay" | "loss" }>;

export interface InjectedFault {
  /** The names of the affected processes. */
  readonly names: readonly string[];
  readonly end: Undo;
}

interface Selection {
  readonly processes: readonly string[];
  /** The other side of a network fault, in place of its `from`. */
  readonly peers?: readonly string[] | undefined;
}

export interface DrillFaultOptions {
  /**
   * Whether processes can reconnect during a one-way cut, as real ones do. Without it they cannot, which the recorded
   * seeds of the simulator and the runs of the lab depend on.
   */
  readonly reconnectsOneWay?: boolean;
}

const restartMs = 300;

export class DrillFaults {
  readonly #world: World;
  readonly #random: Random;
  readonly #options: DrillFaultOptions;
  readonly #holds = new Holds();
  readonly #active = new Set<Undo>();
  readonly #delivered = new Map<string, readonly DeliveredFault[]>();
  #stopped = false;
  /** The number of injected faults of each kind. */
  readonly counts = new Map<string, number>();

  constructor(world: World, random: Random, options: DrillFaultOptions = {}) {
    this.#world = world;
    this.#options = options;
    this.#random = random;
  }

  start(steps: readonly DrillStep[]): void {
    for (const { atMs, fault } of withStartTimes(steps)) {
      // The simulator has no service and runs no commands.
      if (isCatalogFault(fault)) this.#world.time.after(atMs, () => this.inject(fault));
    }
  }

  /** Ends all active faults and injects no more. */
  stop(): void {
    this.#stopped = true;
    for (const end of [...this.#active]) end();
  }

  /** Injects a fault now, and calls `ended` when it ends. Returns undefined if no process is eligible. */
  inject(spec: FaultSpec, ended?: () => void): InjectedFault | undefined {
    return this.injectInto({ processes: this.#processesOf(spec.target) }, spec, ended);
  }

  /** Injects a fault into the given processes, instead of its target. */
  injectInto(
    { processes, peers }: Selection,
    { forMs, ...fault }: FaultSpec,
    ended?: () => void,
  ): InjectedFault | undefined {
    const { time } = this.#world;
    const names = processes.filter((name) => canInject(fault, name));
    if (this.#stopped || names.length === 0) return undefined;
    const counted = legacyKind(fault.kind);
    this.counts.set(counted, (this.counts.get(counted) ?? 0) + 1);
    this.#world.note("drill", `begins ${standardNameOf(fault)}: ${names.join(" ")}`);
    const since = this.#world.wallNow();
    const period = { since, ...(forMs === undefined ? {} : { until: since + forMs }) };
    const undos = names.map((name) => this.#begin(fault, name, { processes: names, peers }, period));
    const end = (): void => {
      if (!this.#active.delete(end)) return;
      this.#world.note("drill", `ends ${standardNameOf(fault)}`);
      for (const undo of undos) undo();
      ended?.();
    };
    this.#active.add(end);
    const isBrief = isInstant(fault) || (fault.kind === "wipe" && !forMs);
    if (isBrief) time.after(restartMs, end);
    else if (forMs !== undefined) time.after(forMs, end);
    return { names, end };
  }

  #begin(fault: Fault, name: string, selection: Selection, period: FaultPeriod): Undo {
    const world = this.#world;
    switch (fault.kind) {
      case "kill":
        return fault.silent === true ? this.#powerOff(name) : this.#holdDown(name);
      case "stop":
      case "restart":
        return this.#holdDown(name);
      case "wipe":
      case "corrupt":
        return this.#damage(fault, name);
      case "pause":
        return this.#holds.hold(
          `${name} paused`,
          () => world.pause(name),
          () => world.resume(name),
        );
      case "cut":
      case "delay":
      case "loss": {
        const peers = (selection.peers ?? this.#processesOf(fault.from)).filter(
          (peer) => !selection.processes.includes(peer),
        );
        const undos = peers.flatMap((peer) => this.#degradeLink(fault, name, peer, period));
        return () => undos.forEach((undo) => undo());
      }
      case "failed-sync":
        world.nodes.get(name)?.disk.failNextSync("EIO: a sync failed, as an injected fault");
        return () => {};
      case "clock-jump":
      case "clock-drift": {
        const set = (by: number) => (): void => {
          const clock = world.clockOf(name);
          if (clock !== undefined && fault.kind === "clock-jump") clock.offsetMs = by;
          else clock?.setDrift(by);
        };
        const by = fault.kind === "clock-jump" ? fault.ms : fault.percent / 100;
        return this.#holds.hold(`${name} ${fault.kind}`, set(by), set(0));
      }
      default: {
        fault.kind satisfies DeliveredKind;
        const id = nameOf(fault);
        const isShared = needsSharedCount(fault) && selection.processes.length > 1;
        const count = isShared && { countId: `${this.counts.get(legacyKind(fault.kind))} ${period.since}` };
        return this.deliver(name, { id, fault, restMs: null, ...period, ...count } as DeliveredFault);
      }
    }
  }

  #damage(fault: Extract<Fault, { readonly kind: "wipe" | "corrupt" }>, name: string): Undo {
    const world = this.#world;
    if (fault.kind === "corrupt" && (fault.part ?? "value") === "value") {
      damageValue(world, name, fault, (result) => void ("changed" in result && scrubUntilEqual(world, result)));
      return () => {};
    }
    const start = this.#holds.hold(
      `${name} down`,
      () => world.crashNode(name),
      () => world.startNode(name),
    );
    if (fault.kind === "wipe") world.loseDisk(name);
    else if (fault.part === "log") damageLog(world, name, this.#random);
    else damageDatabase(world, name);
    return start;
  }

  #powerOff(name: string): Undo {
    const { network } = this.#world;
    const powerOn = this.#holds.hold(
      `${name} off`,
      () => network.powerOff(name),
      () => network.powerOn(name),
    );
    const start = this.#holdDown(name);
    return () => {
      powerOn();
      start();
    };
  }

  #holdDown(name: string): Undo {
    const world = this.#world;
    return world.nodes.has(name)
      ? this.#holds.hold(
          `${name} down`,
          () => world.crashNode(name),
          () => world.startNode(name),
        )
      : this.#holds.hold(
          `${name} down`,
          () => world.crashRouter(name),
          () => world.startRouter(name),
        );
  }

  #degradeLink(fault: NetworkFault, name: string, peer: string, period: FaultPeriod): readonly Undo[] {
    const { network } = this.#world;
    const isOneWay = fault.kind === "cut" && fault.oneWay === true;
    if (isOneWay && this.#options.reconnectsOneWay === true) {
      const what = `${name} → ${peer} muted`;
      return [
        this.#holds.hold(
          what,
          () => network.mute(name, peer),
          () => network.unmute(name, peer),
        ),
      ];
    }
    const directions = isOneWay
      ? ([[name, peer]] as const)
      : ([
          [name, peer],
          [peer, name],
        ] as const);
    return directions.map(([from, to]) => {
      if (fault.kind === "loss") return network.losePackets(from, to, () => this.#isLost(fault, period));
      if (fault.kind === "delay") return network.slow(from, to, () => this.#extraMs(fault, period));
      return this.#holds.hold(
        `${from} → ${to} cut`,
        () => network.cut(from, to),
        () => network.heal(from, to),
      );
    });
  }

  /** Returns the extra delay of one message. */
  #extraMs(full: DeliveredFault<"delay">["fault"], period: FaultPeriod): number {
    const { fault } = atTime<"delay">({ id: "", fault: full, restMs: null, ...period }, this.#world.wallNow());
    return Math.max(0, fault.ms + (2 * this.#random.next() - 1) * (fault.jitterMs ?? 0));
  }

  #isLost(full: DeliveredFault<"loss">["fault"], period: FaultPeriod): boolean {
    const { fault } = atTime<"loss">({ id: "", fault: full, restMs: null, ...period }, this.#world.wallNow());
    return this.#random.chance(fault.percent / 100);
  }

  /** Delivers a fault to one process, which injects it itself. */
  deliver(name: string, delivered: DeliveredFault): Undo {
    const change = (faults: readonly DeliveredFault[]): void => {
      this.#delivered.set(name, faults);
      this.#world.setFaults(name, faults);
    };
    change([...(this.#delivered.get(name) ?? []), delivered]);
    return () => change((this.#delivered.get(name) ?? []).filter((other) => other !== delivered));
  }

  /** Returns the names of the nodes and routers that match a target, or all if there is none. */
  #processesOf(target: string | undefined): readonly string[] {
    const { nodes, routers } = this.#world;
    const all = [
      ...[...nodes].map(([name, { member }]) => ({ name, zone: member.zone })),
      ...[...routers].map(([name, { zone }]) => ({ name, zone })),
    ];
    const sought = target && this.placeNow(target);
    return all
      .filter(({ name, zone }) => sought === undefined || name === sought || zone === sought)
      .map(({ name }) => name);
  }

  /** Resolves "leader of TABLE" to the current node. Any other target is returned unchanged. */
  placeNow(target: string): string {
    const table = tableLedBy(target);
    return table === undefined ? target : this.#leaderOf(table);
  }

  #leaderOf(table: string): string {
    const led = [...this.#world.nodes].flatMap(([name, { life }]) =>
      (life?.node.status().groups ?? [])
        .filter(({ role, group }) => role === "leader" && group !== 0)
        .map((group) => ({ name, isOfTable: group.table === table })),
    );
    const ofTable = led.filter(({ isOfTable }) => isOfTable);
    return busiestLeader((ofTable.length > 0 ? ofTable : led).map(({ name }) => name)) ?? "nobody";
  }
}

function canInject(fault: Fault, name: string): boolean {
  const kind = name.startsWith("router") ? "request-router" : "storage-node";
  return isEligible(fault.kind, kind);
}
