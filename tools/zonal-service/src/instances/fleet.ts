// The instances of a drill's programs: it starts them, applies the active faults to their processes, links and
// registration, and records their states. All I/O is injected, so it also runs on virtual time.
import type { Timer } from "@azimuth/foundation/clock.ts";
import { exitText, type ProgramExit, type RunningProgram } from "@azimuth/harness/programs/program.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import { Balancer } from "../balancer/balancer.ts";
import type { Link } from "../network/link.ts";
import { calleesOf, programOf, programsOf } from "../programs.ts";
import type { ServiceSpec } from "../spec.ts";
import {
  affects,
  endsProcess,
  hasFault,
  killKinds,
  linkCondition,
  powerLossMs,
  processCondition,
  resetKinds,
  startsFailover,
  type ActiveFault,
  type InstanceFault,
  type Peer,
} from "./conditions.ts";
import { Instance, type InstanceResult } from "./instance.ts";
import type { Placement } from "./placement.ts";
import { Readiness, type CheckDeps, type Member } from "./readiness.ts";
import { placeHint } from "./wrong-protocol.ts";

export interface FleetDeps extends CheckDeps {
  /** Starts a process of the instance, on a new port. It never rejects. */
  launch(instance: Placement): Promise<RunningProgram>;
}

export interface InjectedFault {
  /** The names of the instances that it affects. */
  readonly instances: readonly string[];
  /** Ends the fault. After a restart it resolves when the instances are ready again, or their time for that is up. */
  end(ending?: Ending): Promise<void>;
}

export interface InstanceStatus extends Pick<InstanceResult, "name" | "crashes">, ReturnType<Readiness["statusOf"]> {
  readonly uptimeMs: number;
}

interface Failover {
  readonly count: number;
  /** Present until the standby accepts connections. */
  timer: Timer | undefined;
}

/** These faults act only on links, so they spare a dependency that its clients reach without a gateway. */
const slowKinds: readonly string[] = ["delay", "loss"];
const pollMs = 100;
/** The longest wait for the requests in progress before an instance is stopped. */
const drainMsMax = 5_000;
/** Kubernetes sends SIGTERM while it removes a pod's endpoint, and kube-proxy follows that at most once a second. */
const deregistrationMs = 1_000;

export class Fleet {
  readonly #deps: FleetDeps;
  readonly #service: ServiceSpec;
  /** The load balancer of a worker or a TCP dependency routes nothing, and only schedules its checks. */
  readonly #balancerByProgram: ReadonlyMap<ServiceSpec, Balancer>;
  readonly #members: readonly Member[];
  readonly #readiness: Readiness;
  readonly #faults = new Set<ActiveFault>();
  readonly #failoverByName = new Map<string, Failover>();
  /** The instances that are being stopped, and whose load balancer does not know that yet. */
  readonly #deregistering = new Set<string>();
  readonly #linkListeners = new Set<() => void>();
  #phase: "starting" | "running" | "closed" = "starting";

  constructor(deps: FleetDeps, service: ServiceSpec, placements: readonly Placement[]) {
    const { clock, evidence, report } = deps;
    this.#deps = deps;
    this.#service = service;
    this.#balancerByProgram = new Map(
      programsOf(service).map((program) => [
        program,
        new Balancer(
          {
            clock,
            check: (name, timeoutMs) => this.#readiness.check(name, timeoutMs),
            onHealth(name, problem) {
              if (program.protocol !== undefined) return;
              evidence.setHealth(name, problem);
              report(problem === undefined ? `${name} is healthy again.` : `${name} is unhealthy: ${problem.text}.`);
            },
          },
          program.balancer,
          placements.filter(({ name }) => programOf(service, name) === program),
        ),
      ]),
    );
    this.#members = placements.map((placement) => {
      const program = programOf(service, placement.name);
      const balancer = this.balancerOf(program);
      const instance = new Instance(
        {
          clock,
          evidence,
          launch: () => deps.launch(placement),
          drain: () => this.#drain(balancer, placement),
          stop: program,
          onCrash: (exit) => this.#noteCrash(placement.name, exit),
        },
        placement,
      );
      return { name: placement.name, program, balancer, instance };
    });
    this.#readiness = new Readiness(
      {
        ...deps,
        isOver: () => this.#phase === "closed",
        isLosingPower: (placement) => hasFault([...this.#faults], placement, killKinds),
        isTerminated: (placement) => hasFault([...this.#faults], placement, ["terminate"]),
      },
      this.#members,
    );
  }

  /** Returns the load balancer of an HTTP service, by default of the one that gets the traffic. */
  balancerOf(program = this.#service): Balancer {
    return this.#balancerByProgram.get(program) as Balancer;
  }

  /**
   * Resolves when all instances are ready or standbys, or throws a ServiceError. A program starts after those that it
   * calls. Its first instance starts alone, because many services create their tables at the start. Without
   * `awaitsBackends`, the backends all start at once, and get calls when they pass their periodic checks.
   */
  async start(ending: Ending, awaitsBackends = true): Promise<void> {
    const unawaited = awaitsBackends ? [] : (this.#service.backends ?? []);
    for (const program of unawaited) this.balancerOf(program).startChecks();
    for (const { program, instance } of this.#members) if (unawaited.includes(program)) instance.set("running");
    await this.#startInOrder(ending, ({ program }) => !unawaited.includes(program));
    if (this.#phase === "closed") return;
    this.#phase = "running";
    for (const [program, balancer] of this.#balancerByProgram) if (!unawaited.includes(program)) balancer.startChecks();
  }

  /**
   * Waits as `start` does, and then kills the instances of `names`, so that `start` starts them anew. It does not wait
   * for those of them that are in `started`, which may hang by now.
   */
  async killWhenReady(names: readonly string[], started: readonly string[], ending: Ending): Promise<void> {
    for (const { name, instance, balancer } of this.#members.filter((member) => started.includes(member.name))) {
      instance.set("running");
      // The others may call it while they start.
      balancer.noteCheck(name, undefined);
      this.#readiness.assumeReady(name);
    }
    await this.#startInOrder(ending, ({ name }) => !started.includes(name));
    if (ending.isOver || this.#phase === "closed") return;
    await Promise.all(
      this.#members
        .filter(({ name }) => names.includes(name))
        .map(async (member) => {
          const { name, instance, balancer } = member;
          instance.set("killed");
          balancer.register(name);
          await instance.untilExited();
          instance.resetCounts();
          this.#readiness.forget(name);
        }),
    );
    this.#deps.evidence.beginAnew();
  }

  get results(): readonly InstanceResult[] {
    return this.#members.map(({ name, instance }) => {
      const unresponsive = this.#readiness.findUnresponsive(name);
      return { ...instance.result, ...(unresponsive && { unresponsive }) };
    });
  }

  get statuses(): readonly InstanceStatus[] {
    return this.#members.map(({ name, instance }) => ({
      name,
      crashes: instance.crashes,
      uptimeMs: instance.uptimeMs,
      ...this.#readiness.statusOf(name),
    }));
  }

  linkOf(instance: Placement, peer: Peer): Link {
    const failover = (): Failover | undefined =>
      peer.kind === "instance" ? this.#failoverByName.get(peer.instance.name) : undefined;
    return {
      condition: () => {
        const isFailingOver = failover()?.timer !== undefined;
        if (this.#faults.size === 0 && !isFailingOver) return undefined;
        const condition = linkCondition([...this.#faults], instance, peer, this.#deps.clock.wallNow());
        return isFailingOver
          ? { ...condition, isSilent: true, isResetting: undefined, isRefusing: undefined }
          : condition;
      },
      failovers: () => failover()?.count ?? 0,
      onChange: (listener): Timer => {
        this.#linkListeners.add(listener);
        return { cancel: () => void this.#linkListeners.delete(listener) };
      },
    };
  }

  inject(fault: InstanceFault): InjectedFault {
    if (fault.kind !== "reboot") return this.#inject(fault);
    const refusal = this.#inject({ ...fault, kind: "refuse" });
    // SQS and S3 lose nothing, so their emulator keeps running.
    const isDurable = this.#deps.evidence.periods.some(
      ({ peer = "", client }) => client === "aws" && refusal.instances.includes(peer),
    );
    if (isDurable) return refusal;
    const { instances, end } = this.#inject(fault);
    return { instances, end: (ending) => end(ending).then(() => refusal.end(ending)) };
  }

  #inject(fault: InstanceFault): InjectedFault {
    const { clock } = this.#deps;
    const members = this.#members.filter(
      ({ program, instance }) =>
        affects(fault, instance.placement) && !(program.isDirect && slowKinds.includes(fault.kind)),
    );
    const moving = members.filter(
      ({ program, instance }) => program.failoverMs !== undefined && startsFailover(fault, instance.placement),
    );
    const staying = members.filter((member) => !moving.includes(member));
    const spared = moving.map(({ name }) => name);
    const active = { fault, since: clock.wallNow(), isPending: killKinds.includes(fault.kind), spared };
    this.#faults.add(active);
    const deregistered = /^(stop|restart)$/.test(fault.kind) ? this.#deregisterLate(staying) : [];
    for (const member of moving) this.#failOver(member);
    this.#apply();
    const complete = (): void => {
      timer?.cancel();
      active.isPending = false;
      this.#apply();
    };
    const pendingMs = Math.min(powerLossMs, (fault.forMs ?? Infinity) / 2);
    const timer = active.isPending ? clock.after(pendingMs, complete) : undefined;
    return {
      instances: members.map(({ name }) => name),
      end: async (ending) => {
        complete();
        const restarts = fault.kind === "restart" || fault.kind === "reboot";
        // What a killed process has just sent must not get through, and a stopped one must be gone before the next.
        await Promise.all(
          staying
            .filter(({ instance }) => !instance.isAlive && (restarts || endsProcess(fault.kind)))
            .map(({ instance }) => instance.untilExited()),
        );
        await Promise.all(deregistered);
        // The successor of a terminated instance is a new target, which gets no request before it has passed a check.
        for (const { name, balancer } of fault.kind === "terminate" ? staying : []) {
          if (balancer.isHealthy(name)) balancer.register(name);
        }
        this.#faults.delete(active);
        this.#apply();
        if (restarts) await Promise.all(staying.map((each) => this.#readiness.until(each, ending)));
      },
    };
  }

  /** Stops all instances gracefully, each program after those that call it. */
  async close(): Promise<readonly InstanceResult[]> {
    this.#phase = "closed";
    for (const balancer of this.#balancerByProgram.values()) balancer.stopChecks();
    this.#faults.clear();
    for (const failover of this.#failoverByName.values()) failover.timer = void failover.timer?.cancel();
    for (const listener of this.#linkListeners) listener();
    const callersOf = (program: ServiceSpec): readonly ServiceSpec[] =>
      programsOf(this.#service).filter((each) => calleesOf(this.#service, each).includes(program));
    await this.#inOrder(callersOf, async (members) => {
      for (const { instance } of members) instance.set("stopped");
      await Promise.all(members.map(({ instance }) => instance.untilExited()));
    });
    return this.results;
  }

  #startInOrder(ending: Ending, isAwaited: (member: Member) => boolean): Promise<void> {
    return this.#inOrder(
      (program) => calleesOf(this.#service, program),
      async (members) => {
        const [first, ...others] = members.filter(isAwaited);
        for (const group of first === undefined ? [] : [[first], others]) {
          if (ending.isOver || this.#phase === "closed") return;
          for (const { instance } of group) instance.set("running");
          await Promise.all(group.map((member) => this.#readiness.require(member, ending)));
        }
      },
    );
  }

  /** Calls `work` with the instances of each program, once it has ended for that program's `earlier` ones. */
  async #inOrder(
    earlier: (program: ServiceSpec) => readonly ServiceSpec[],
    work: (members: readonly Member[]) => Promise<void>,
  ): Promise<void> {
    const workByProgram = new Map<ServiceSpec, Promise<void>>();
    const begin = (program: ServiceSpec): Promise<void> => {
      const own =
        workByProgram.get(program) ??
        Promise.all(earlier(program).map(begin)).then(() =>
          work(this.#members.filter((member) => member.program === program)),
        );
      workByProgram.set(program, own);
      return own;
    };
    await Promise.all(programsOf(this.#service).map(begin));
  }

  /** The process keeps running, and stands for a standby with the same data. */
  #failOver({ name, program: { failoverMs = 0 } }: Member): void {
    const { clock, evidence, report } = this.#deps;
    const { count = 0, timer } = this.#failoverByName.get(name) ?? {};
    timer?.cancel();
    evidence.setState(name, "failing over", true);
    const failover: Failover = {
      count: count + 1,
      timer: clock.after(failoverMs, () => {
        failover.timer = undefined;
        evidence.setState(name, "failing over", false);
        report(`${name} has failed over, and accepts new connections.`);
        this.#apply();
      }),
    };
    this.#failoverByName.set(name, failover);
  }

  #apply(): void {
    if (this.#phase !== "running") return;
    const { clock, evidence } = this.#deps;
    const faults = [...this.#faults];
    for (const { name, program, instance, balancer } of this.#members) {
      const { placement } = instance;
      const condition = processCondition(faults, placement);
      const isShifted = hasFault(faults, placement, ["shift"]) && program.protocol === undefined;
      const isCutOff =
        hasFault(faults, placement, ["cut"]) &&
        linkCondition(faults, placement, { kind: "users" }, clock.wallNow()).isSilent;
      if (condition === "killed" || condition === "stopped") {
        this.#readiness.noteEnd(name);
        evidence.setState(name, hasFault(faults, placement, ["reboot"]) ? "stopped" : condition, true);
      }
      // An orchestrator deregisters an instance before it stops it, and registers the next as a new target.
      const isDeregistered = condition === "stopped" && !this.#staysInRotation(placement);
      if (isDeregistered) balancer.register(name);
      balancer.setDrained(name, isDeregistered || hasFault(faults, placement, ["refuse"]));
      balancer.setShifted(name, isShifted);
      evidence.setState(name, "losing power", condition !== "killed" && hasFault(faults, placement, killKinds));
      evidence.setState(name, "paused", condition === "paused");
      evidence.setState(name, "shifted", isShifted);
      evidence.setState(name, "resetting connections", hasFault(faults, placement, resetKinds));
      evidence.setState(name, "cut off", isCutOff);
      evidence.setState(name, "slow network", !program.isDirect && hasFault(faults, placement, slowKinds));
      // A frozen process looks the same from outside as one that is cut off.
      instance.set(program.isDirect && isCutOff && condition === "running" ? "paused" : condition);
    }
    for (const listener of this.#linkListeners) listener();
  }

  #deregisterLate(members: readonly Member[]): readonly Promise<void>[] {
    return members
      .filter(({ program, instance }) => program.balancer.preset === "kubernetes" && instance.isAlive)
      .map(async ({ name }) => {
        this.#deregistering.add(name);
        await sleep(this.#deps.clock, deregistrationMs);
        this.#deregistering.delete(name);
        this.#apply();
      });
  }

  #staysInRotation(placement: Placement): boolean {
    return this.#deregistering.has(placement.name) || hasFault([...this.#faults], placement, ["terminate"]);
  }

  async #drain(balancer: Balancer, placement: Placement): Promise<void> {
    const { clock } = this.#deps;
    const giveUpAt = clock.now() + (this.#staysInRotation(placement) ? 0 : drainMsMax);
    while (balancer.inFlight(placement.name) > 0 && clock.now() < giveUpAt && this.#phase === "running") {
      await sleep(clock, pollMs);
    }
  }

  #noteCrash(name: string, exit: ProgramExit): void {
    this.#readiness.noteEnd(name, exit);
    const program = programOf(this.#service, name);
    const hint =
      program.protocol === "none" && this.#faults.size === 0 ? placeHint({ ...program, isFront: false }) : "";
    if (this.#phase === "running") this.#deps.report(`${name} ${exitText(exit)}, and will be restarted.${hint}`);
  }
}
