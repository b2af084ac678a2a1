// Runs a whole drill with a service on a manual clock. The load balancer, the instances' supervision, the links, the
// generator and the verdict are the real ones. The processes and the cluster are models.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setImmediate as turn } from "node:timers/promises";
import type { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import { nameOf } from "@azimuth/faults/fault-names.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { ProgramExit, RunningProgram } from "@azimuth/harness/programs/program.ts";
import { sleep } from "@azimuth/harness/sleep.ts";
import type { RequestRecord } from "@azimuth/operator/request-record.ts";
import type { Deployment, DeploymentRequest } from "@azimuth/zonal-service/deployment.ts";
import type { LinkState } from "@azimuth/zonal-service/evidence.ts";
import { Fleet } from "@azimuth/zonal-service/instances/fleet.ts";
import type { Placement } from "@azimuth/zonal-service/instances/placement.ts";
import { Channel, type Link } from "@azimuth/zonal-service/network/link.ts";
import type { HttpMessage, HttpOutcome } from "@azimuth/zonal-service/traffic/exchange.ts";
import { runScenarios } from "../src/run/all/run-scenarios.ts";
import { findScenario } from "../src/spec/scenarios.ts";
import type { DrillDeps } from "../src/run/drill-deps.ts";
import { readDrillFile } from "../src/spec/file/drill-file.ts";
import { startDrill, type RunningDrill } from "../src/run/timed/run-drill.ts";
import { findServiceProblem, withServiceAssertions } from "../src/spec/service-drill.ts";
import { key, request, start } from "./fixtures.ts";

// oxlint-disable-next-line typescript/no-explicit-any -- the model reads its own requests without checking them
type Document = Record<string, any>;

/** A handler's response whose headers the load balancer refuses. */
export const largeHeaders = [502, "large headers"] as const;

export interface Process {
  readonly name: string;
  /** The data of the database. */
  readonly items: Set<string>;
  now(): number;
  /** Never resolves once the process has ended. */
  sleep(ms: number): Promise<void>;
  /** Makes a DynamoDB call, by default a read of a missing item, and returns whether it succeeded. It applies a put or a deletion. */
  call(operation?: string, input?: Document): Promise<boolean>;
  /** Records a state of the link to the instance of a TCP dependency, as its gateway would. */
  setLink(dependency: string, state: LinkState, isActive: boolean): void;
  linkTo(dependency: string): Link;
  /** Records a call whose condition has failed. */
  reject(): void;
  /** Calls the instance of a TCP dependency, and returns whether that accepted the connection. */
  reach(dependency: string, client?: string): boolean;
  exit(code: number): void;
}

export type Handler = (message: HttpMessage) => Promise<number | readonly [number, string]>;
export type Model = (process: Process) => Handler;

export interface Options {
  readonly outside?: OutsideHosts;
  /** The time at which the agent of the containers refuses the claim, with the reason "It has connected." */
  readonly refusedAtMs?: number;
  /** The latency of a DynamoDB call that no fault affects. */
  readonly callMsAt?: (ms: number) => number;
  readonly stopAt?: number;
  readonly onTurn?: (running: RunningDrill) => void;
  /** Whether the database acknowledges writes without storing them. */
  readonly losesWrites?: boolean;
  /** The start of a progress message at which the drill is stopped. */
  readonly stopOn?: string;
  /** Whether the CPUs are fully busy from the third second on. */
  readonly isCpuBusy?: boolean;
  /** Whether the load balancer is too busy to accept a request. */
  readonly isBusyAt?: (ms: number) => boolean;
  readonly mayHaveMissed?: (verdicts: readonly unknown[]) => boolean;
  /** How long a process keeps serving after SIGTERM. */
  readonly exitDelayMs?: number;
}

const table = {
  Table: {
    TableName: "Things",
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
  },
  TimeToLiveDescription: {},
};

function parse(text: string) {
  const file = readDrillFile(text);
  return file.kind === "drill" ? file.drill : assert.fail(file.message);
}

function createWorld(
  model: Model,
  {
    callMsAt = () => 5,
    isBusyAt = () => false,
    isCpuBusy = false,
    losesWrites = false,
    exitDelayMs = 0,
    outside,
    refusedAtMs,
  }: Options,
) {
  const world: World = {
    clock: new ManualClock(),
    model,
    callMsAt,
    isBusyAt,
    isCpuBusy,
    items: new Set(),
    records: [],
    faults: [],
    alive: new Map(),
    commands: [],
    losesWrites,
    exitDelayMs,
    itemById: new Map(),
  };
  const { clock, records } = world;
  const deps: DrillDeps = {
    clock,
    random: createSeededRandom(1),
    runCommand: async () => assert.fail("a command ran after the service had stopped"),
    async fetchJson(_url, { body }) {
      const keys: Document[] | undefined = (body as Document)["RequestItems"]?.Things.Keys;
      const Things = keys?.flatMap(({ id }) => world.itemById.get(id.S) ?? []);
      return { kind: "reply", status: 200, body: Things === undefined ? table : { Responses: { Things } } };
    },
    service: {
      endpoint: "http://cluster",
      region: "us-east-1",
      credentials: { accessKeyId: "a", secretAccessKey: "b" },
    },
    async inject(spec) {
      for (const each of world.faults) if (nameOf(each.spec) === nameOf(spec)) each.until = 0;
      world.faults.push({ spec, until: clock.now() + (spec.forMs ?? 0) });
      return { hasBegun: true, faults: [], problems: [] };
    },
    heal: async () => [],
    listFaults: async () => [],
    listEndedFaults: async () => [],
    keepRequests: async () => [],
    readRequests: async ({ "router-1": after = 0 }) => [
      {
        router: "router-1",
        run: "1",
        detail: "full",
        now: start + clock.now(),
        missed: 0,
        requests: records.slice(after),
      },
    ],
    async openDeployment(own) {
      if (refusedAtMs !== undefined) clock.after(refusedAtMs, () => own.onLost?.("It has connected."));
      return { ...deploy(world, own), outside };
    },
  };
  async function untilEnded<Result>(work: Promise<Result>, onTurn = () => {}): Promise<Result> {
    let isOver = false;
    void work.finally(() => (isOver = true));
    while (!isOver) {
      await turn();
      clock.advance(5);
      onTurn();
    }
    assert.equal(world.alive.size, 0, "a process was left");
    return work;
  }
  return { world, clock, deps, untilEnded };
}

/** Runs scenarios of `drill all` on the service of a drill file. */
export async function runVirtualScenarios(text: string, model: Model, names: readonly string[], options: Options = {}) {
  const { deps, untilEnded } = createWorld(model, options);
  const messages: string[] = [];
  const startApplication = (command: unknown): RunningProgram => ({
    exit: Promise.resolve({ code: 0, signal: null, stdout: "", output: "" }),
    signal: (signal) => void messages.push(`${signal} for ${String(command)}`),
  });
  const results = await untilEnded(
    runScenarios(
      {
        runCalls: () => Promise.reject(new Error("The virtual service has no relays.")),
        drillDeps: { ...deps, startApplication },
        start: (own, drill) => startDrill(own, drill),
        onResult() {},
        mayHaveMissed: (verdicts) => options.mayHaveMissed?.(verdicts) === true,
        isInterrupted: () => false,
        readFile: (name) => parse(readFileSync(new URL(`../../../drills/all/${name}.yaml`, import.meta.url), "utf8")),
        report: (message) => messages.push(message),
      },
      { ...parse(text), seed: 1 },
      names.map((name) => findScenario(name, parse(text).service) ?? assert.fail(name)),
    ),
  );
  return { results, messages };
}

export async function runVirtual(text: string, model: Model, options: Options = {}) {
  const drill = withServiceAssertions(parse(text));
  assert.equal(findServiceProblem(drill), undefined);
  const { world, clock, deps, untilEnded } = createWorld(model, options);
  const running: RunningDrill = startDrill(deps, drill, {
    watch: ({ event }) =>
      void (options.stopOn && event.kind === "note" && event.message.startsWith(options.stopOn) && running.stop()),
  });
  const verdict = await untilEnded(running.verdict, () => {
    options.onTurn?.(running);
    if (clock.now() === options.stopAt) running.stop();
  });
  const failures = verdict.assertions
    .filter(({ result }) => result !== "passed")
    .map(({ name, result }) => `${result}: ${name}`);
  const causes = verdict.users?.causes.map(({ cause }) => cause);
  const historyLines = [...(running.historyLines?.() ?? [])];
  return {
    ...verdict,
    users: verdict.users!,
    historyLines,
    failures,
    causes,
    commands: world.commands,
    elapsedMs: clock.now(),
  };
}

interface World extends Required<Pick<Options, "callMsAt" | "isBusyAt" | "isCpuBusy" | "losesWrites" | "exitDelayMs">> {
  readonly itemById: Map<string, object>;
  readonly clock: ManualClock;
  readonly model: Model;
  readonly items: Set<string>;
  readonly records: RequestRecord[];
  readonly faults: { readonly spec: FaultSpec; until: number }[];
  readonly alive: Map<string, { readonly handle: Handler; readonly exit: Promise<ProgramExit> }>;
  /** Each command of a step or an assertion, with the number of instances that ran at its start. */
  readonly commands: string[];
}

function deploy(world: World, { service, placements, evidence, report }: DeploymentRequest): Deployment {
  const { clock, alive } = world;
  const exchange = (name: string, message: HttpMessage, timeoutMs: number) =>
    new Promise<HttpOutcome>((resolve) => {
      const link = fleet.linkOf(
        placements.find((each) => each.name === name)!,
        { kind: "users" },
      );
      const channel = new Channel({ clock, random: createSeededRandom(2), link });
      const end = (status: number, failure: HttpOutcome["failure"], body = "") => {
        channel.close();
        resolve({ instance: name, status, failure, body, headers: {} });
      };
      clock.after(timeoutMs, () => end(0, "timeout"));
      channel.send(async () => {
        const process = alive.get(name);
        const result = process && (await Promise.race([process.handle(message), process.exit.then(() => undefined)]));
        const [status, body] = typeof result === "number" ? [result] : (result ?? []);
        const failure = result === largeHeaders ? "large headers" : null;
        channel.send(() => (status === undefined ? end(502, "bad gateway") : end(status, failure, body)));
      });
    });
  const linkFrom =
    (own: Placement): Process["linkTo"] =>
    (peer) =>
      fleet.linkOf(own, { kind: "instance", instance: placements.find(({ name }) => name === peer)! });
  const fleet: Fleet = new Fleet(
    {
      clock,
      evidence,
      report,
      launch: async (own) =>
        launch(world, own.name, evidence, fleet.linkOf(own, { kind: "database", region: own.region }), linkFrom(own)),
      async check(name, timeoutMs) {
        const { status } = await exchange(
          name,
          { method: "GET", path: "/health", headers: {}, body: undefined },
          timeoutMs,
        );
        if (status === 0 || status === 502)
          return { reason: status === 0 ? "timeout" : "closed", text: "it got no response" };
        return status === 200 ? undefined : { reason: "status", text: `GET /health got HTTP ${status}` };
      },
    },
    service,
    placements,
  );
  return {
    url: "http://balancer",
    environment: { TOKEN: "s3cr3t-token" },
    readCpu: () =>
      world.isCpuBusy ? { busyMs: Math.max(0, clock.now() - 3_000), totalMs: clock.now() } : { busyMs: 0, totalMs: 0 },
    start: (ending) => fleet.start(ending),
    inject: (fault) => fleet.inject(fault),
    close: () => fleet.close(),
    instances: () => fleet.results,
    statuses: () => fleet.statuses,
    async send(message, timeoutMs) {
      if (world.isBusyAt(clock.now())) {
        await sleep(clock, timeoutMs);
        return { instance: null, status: 0, failure: "timeout", headers: {}, body: "" };
      }
      const route = fleet.balancerOf().route(message.instance);
      if (route === undefined) return { instance: null, status: 503, failure: "no instance", headers: {}, body: "" };
      return exchange(route.target, message, timeoutMs).finally(route.release);
    },
    startProgram(command) {
      world.commands.push(`${String(command)} ${alive.size}`);
      return {
        exit: Promise.resolve({ code: command === "false" ? 1 : 0, signal: null, stdout: "", output: "" }),
        signal() {},
      };
    },
  };
}

function launch(
  world: World,
  name: string,
  evidence: DeploymentRequest["evidence"],
  link: Link,
  linkTo: Process["linkTo"],
): RunningProgram {
  const { clock, alive, records } = world;
  const { promise: exit, resolve } = Promise.withResolvers<ProgramExit>();
  let hasEnded = false;
  const end = (code: number | null): void => {
    if (!hasEnded) alive.delete(name);
    hasEnded = true;
    resolve({ code, signal: code === null ? "SIGKILL" : null, stdout: "", output: `output of ${name}` });
  };
  const wait = (ms: number) => sleep(clock, ms).then(() => (hasEnded ? new Promise<void>(() => {}) : undefined));
  const setLink: Process["setLink"] = (peer, state, isActive) => evidence.setLinkState(name, peer, state, isActive);
  const reach: Process["reach"] = (peer, client = "redis") => {
    if (linkTo(peer).condition()?.isRefusing) return false;
    setLink(peer, "connected", true);
    evidence.setLinkClient(name, peer, client);
    return true;
  };
  const call = async (operation = "GetItem", input?: Document): Promise<boolean> => {
    const [began, at] = [evidence.now(), clock.now()];
    const fault = world.faults.find(
      ({ spec, until }) =>
        at < until &&
        (spec.kind === "endpoint" || spec.kind === "responses") &&
        (spec.caller ?? name) === name &&
        (spec.percent ?? 100) > (records.length * 37) % 100,
    )?.spec;
    const isRefused = fault?.kind === "endpoint" || (fault?.kind === "responses" && fault.ms === undefined);
    const [status, effect] = isRefused ? [503, fault.effect] : [200, fault === undefined ? null : "late"];
    await new Promise<void>((arrive) => new Channel({ clock, random: createSeededRandom(3), link }).send(arrive));
    await wait(fault?.kind === "responses" ? (fault.ms ?? 0) : world.callMsAt(at));
    const number = records.length + 1;
    const overrides = {
      number,
      requestId: `${number}`,
      invocation: `${number}`,
      status,
      disturbance: effect,
      ended: start + clock.now(),
    };
    if (status === 200 && operation === "PutItem" && !world.losesWrites)
      world.itemById.set(input?.["Item"].id.S, input?.["Item"]);
    if (status === 200 && operation === "DeleteItem") world.itemById.delete(input?.["Key"].id.S);
    const own = input && { client: `key host ${name} sdk`, output: { Item: world.itemById.get(input["Key"]?.id.S) } };
    const error = status === 200 ? null : "ServiceUnavailable";
    records.push(
      request(at, operation, input ? { TableName: "Things", ...input } : key(`${number}`), {
        ...overrides,
        ...own,
        error,
      }),
    );
    evidence.addCall({ instance: name, began, ended: evidence.now(), status, error: null, operation });
    return status === 200;
  };
  const reject = (): void =>
    evidence.addCall({
      instance: name,
      began: evidence.now(),
      ended: evidence.now(),
      status: 400,
      error: "ConditionalCheckFailedException",
    });
  const process = {
    name,
    items: world.items,
    now: () => clock.now(),
    sleep: wait,
    call,
    reject,
    reach,
    setLink,
    linkTo,
    exit: end,
  };
  alive.set(name, { handle: world.model(process), exit });
  return {
    exit,
    signal(signal) {
      if (signal === "SIGTERM" && world.exitDelayMs > 0) clock.after(world.exitDelayMs, () => end(0));
      else if (signal === "SIGKILL" || signal === "SIGTERM") end(null);
    },
  };
}
