// Runs the scenario `calls` on virtual time. The cluster is the simulator's, and each instance of the service is a
// function with a small SDK. Its calls have no stacks by default, like those of a container.
import assert from "node:assert/strict";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import type { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import type { Reply } from "@azimuth/harness/http-messages.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { ProcessClock } from "@azimuth/simulation/world/virtual-time.ts";
import { World } from "@azimuth/simulation/world/world.ts";
import type { Deployment, DeploymentRequest } from "@azimuth/zonal-service/deployment.ts";
import type { CallStack } from "@azimuth/zonal-service/evidence.ts";
import type { CallsHistory } from "../../src/evidence/samples/calls-history.ts";
import type { CallsResult } from "../../src/judge/calls/calls-result.ts";
import { judgeCalls } from "../../src/judge/calls/judge-calls.ts";
import { CallsRun, type CallsOptions } from "../../src/run/calls/run-calls.ts";
import type { Drill } from "../../src/spec/drill.ts";
import type { DrillDeps } from "../../src/run/drill-deps.ts";
import { readDrillFile } from "../../src/spec/file/drill-file.ts";
import { KeptService } from "../../src/run/service/kept-service.ts";
import type { LiveReport } from "../../src/run/service/live-report.ts";
import { readHistory } from "../../src/evidence/history-file.ts";

// oxlint-disable-next-line typescript/no-explicit-any -- the services read DynamoDB's responses without checking them
export type Document = Record<string, any>;
export type Response = readonly [status: number, body?: unknown, headers?: Record<string, string>];

export interface Instance {
  /** Calls the table "items" by default. Throws an error whose message is DynamoDB's type, with its `status` and `reasons`. */
  db(operation: string, input: object, stack?: CallStack): Promise<Document>;
  sleep(ms: number): Promise<void>;
  now(): number;
  newId(): string;
  exit(): Promise<never>;
  /** Ends the server, while the instance's command keeps running. */
  endServer(): void;
  readonly memory: Document;
}

export interface SimulatedService extends CallsOptions {
  /** The members of `traffic` as YAML, and further fields of the drill. */
  readonly traffic: string;
  readonly more?: string;
  /** `route`, `id` and `value` are the parts of the path. An exception gives a 503. */
  serve(
    instance: Instance,
    request: { method: string; route: string; id: string; value: string; cookie?: string },
  ): Promise<Response>;
  /** Runs again and again in each instance. */
  work?(instance: Instance): Promise<unknown>;
  /** An old SDK sends no invocation id, and retries every 5xx ten times. `quota` limits a process's failed retries. */
  readonly sdk?: {
    readonly isOld?: boolean;
    readonly timeoutMs?: number;
    readonly attempts?: number;
    readonly quota?: number;
    /** Whether the instances already run, as containers do, and an outage has used up their quota. */
    readonly hasHadOutage?: boolean;
  };
  /** The time that a starved machine adds to each response. */
  readonly lagMs?: number;
  readonly outside?: OutsideHosts;
  /** The zones of the database, by default three. The service has three instances in any case. */
  readonly zones?: number;
  /** Is told of each response of a router to an instance, and of what the SDK made of each attempt. */
  onAttempt?(kind: "passed" | "answered" | "retries" | "failed"): void;
  /** Gets the report for the console five times a second. */
  onReport?(report: LiveReport): void;
}

const keys = (...names: readonly string[]) =>
  names.map((AttributeName, at) => ({ AttributeName, KeyType: at ? "RANGE" : "HASH" }));

/** Also checks that the saved history gives the same result. */
export async function simulateCalls(service: SimulatedService): Promise<CallsResult> {
  const { result, lines } = await recordCalls(service);
  assert.deepEqual(judgeCalls((await readHistory(lines)) as CallsHistory), result);
  return result;
}

export async function recordCalls(service: SimulatedService) {
  const random = createSeededRandom("calls");
  const { zones = 3 } = service;
  const world = new World({ random, zones, nodesPerZone: 1, routers: 1, partitionsPerTable: 1, ttlSweepMs: 1e8 });
  world.startAll();
  while (world.routers.get("router-1")?.life?.router.isReady() !== true) await world.advance(world.now() + 100);
  const fetchJson: DrillDeps["fetchJson"] = async (_url, options) => {
    const { status, body } = await send(
      world,
      String(options.headers?.["x-amz-target"]).split(".")[1] ?? "",
      options.body as object,
    );
    return { kind: "reply", status, body: JSON.parse(body) };
  };
  const deps = {
    clock: new ProcessClock(world.time, (run) => run()),
    random,
    fetchJson,
    listFaults: async () => [],
    listEndedFaults: async () => [],
    readRequests: async () => [],
    service: {
      endpoint: "http://127.0.0.1:2",
      region: "us-east-1",
      credentials: { accessKeyId: "a", secretAccessKey: "b" },
    },
    openDeployment: async (request: DeploymentRequest) => ({
      ...deploy(world, service, request, () => Buffer.from(random.bytes(12)).toString("hex")),
      outside: service.outside,
    }),
  } as Partial<DrillDeps> as DrillDeps;
  const drill = drillWith(service);
  const result = send(world, "CreateTable", {
    TableName: "items",
    BillingMode: "PAY_PER_REQUEST",
    KeySchema: keys("pk", "sk"),
    AttributeDefinitions: ["pk", "sk", "mail"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
    GlobalSecondaryIndexes: [{ IndexName: "byMail", KeySchema: keys("mail"), Projection: { ProjectionType: "ALL" } }],
  })
    .then(() => world.sleep(3_000))
    .then(async () => {
      const run = new CallsRun(deps, new KeptService(deps), drill, service);
      const report = (live = run.liveReport()) => live && service.onReport?.(live);
      const timer = service.onReport && deps.clock.every(200, () => report());
      await run.result;
      timer?.cancel();
      return { result: await run.result, lines: [...run.historyLines()] };
    });
  const ending = new Ending();
  void Promise.allSettled([result]).then(() => ending.end());
  while (!ending.isOver) {
    await world.advance(world.now() + 200);
    if (world.failure !== undefined) throw world.failure;
  }
  return result;
}

export function drillWith({ service = "run: serve", traffic = "requests: [GET /a]", more = "" } = {}): Drill {
  const file = readDrillFile(`name: calls\nservice: { ${service} }\ntraffic: { ${traffic} }\n${more}
steps: [{ fault: kill, target: az-1, for: 1s }]`);
  return "drill" in file ? file.drill : assert.fail(JSON.stringify(file));
}

function send(world: World, operation: string, input: object) {
  return world.request("router-1", operation, input as Document, {});
}

function deploy(world: World, service: SimulatedService, request: DeploymentRequest, newId: () => string): Deployment {
  const results = request.placements.map((placement) => ({ ...placement, starts: 1, crashes: 0, output: "" }));
  const retries = { failed: service.sdk?.hasHadOutage && !request.isRestart ? Infinity : 0 };
  const exit = new Error("exit");
  const instanceByName = new Map(
    results.map((own): [string, Instance] => [
      own.name,
      {
        memory: {},
        newId,
        sleep: (ms) => world.sleep(ms),
        now: () => Math.round(world.wallNow()),
        exit: () => (own.crashes++, Promise.reject(exit)),
        endServer() {
          const detail = "it refused the connection";
          request.evidence.setHealth(own.name, { reason: "closed", text: detail });
          Object.assign(own, { output: "Error: ended", unresponsive: { forMs: 9_000, detail, hasDeadServer: true } });
        },
        db: (operation, input, stack) =>
          invoke(world, service, {
            request,
            retries,
            instance: own.name,
            id: newId(),
            operation,
            stack,
            input: { TableName: "items", ...input },
          }),
      },
    ]),
  );
  const closing = new Ending();
  const work = async (instance: Instance): Promise<void> => {
    while (service.work !== undefined && !closing.isOver) await service.work(instance).catch(() => world.sleep(100));
  };
  return {
    environment: {},
    instances: () => structuredClone(results),
    close: async () => (closing.end(), results),
    start: async () => instanceByName.forEach((instance) => void work(instance)),
    send({ method, path, headers: { cookie }, instance = "instance-1" }) {
      const [, route = "", id = "", value = ""] = path.split("/");
      const served = service
        .serve(instanceByName.get(instance) as Instance, { method, route, id, value, cookie })
        .catch((error): Response => [error === exit ? 502 : 503])
        .then(async ([status, body = {}, headers = {}]) => {
          await world.sleep(service.lagMs ?? 1);
          const failure = status === 502 ? ("bad gateway" as const) : null;
          return { instance, status, failure, headers, body: typeof body === "string" ? body : JSON.stringify(body) };
        });
      const timeout = { instance, status: 504, failure: "gateway timeout", headers: {}, body: "" } as const;
      return Promise.race([served, world.sleep(10_000).then(() => timeout)]);
    },
  } as Partial<Deployment> as Deployment;
}

async function invoke(
  world: World,
  { sdk: { isOld = false, timeoutMs = 500, attempts = 3, quota = Infinity } = {}, onAttempt }: SimulatedService,
  {
    request,
    retries,
    instance,
    id,
    operation,
    input,
    stack,
  }: {
    request: DeploymentRequest;
    retries: { failed: number };
    instance: string;
    id: string;
    operation: string;
    input: object;
    stack: CallStack | undefined;
  },
): Promise<Document> {
  const pass = async (): Promise<Reply> => {
    const { status, body } = await send(world, operation, input);
    onAttempt?.("passed");
    return { status, headers: {}, body: Buffer.from(body) };
  };
  const common = { instance, operation, pass, stack, body: Buffer.from(JSON.stringify(input)) };
  for (let attempt = 1; ; attempt++) {
    const closing = new Ending();
    const sent = request.currentInterception?.()?.({
      ...common,
      closing,
      headers: isOld ? {} : { "amz-sdk-invocation-id": id },
    });
    const reply = await Promise.race([sent ?? pass(), world.sleep(timeoutMs).then(() => "reset" as const)]);
    closing.end();
    const [status, document] =
      reply === "reset" ? [500, { __type: "reset" }] : [reply.status, JSON.parse(String(reply.body))];
    if (status === 200) return (onAttempt?.("answered"), document);
    const type = String(document["__type"]).replace(/.*#/, "");
    const isRetried = (isOld ? status >= 500 : status === 500) || type.includes("Throughput");
    const reasons = document["CancellationReasons"]?.map(({ Code }: Document) => Code) ?? [];
    if (attempt > 1) retries.failed++;
    if (!isRetried || attempt === (isOld ? 11 : attempts) || retries.failed >= quota) {
      onAttempt?.(isRetried || /reset|AccessDenied/.test(type) ? "failed" : "answered");
      throw Object.assign(new Error(type), { status, reasons });
    }
    await world.sleep(25 * 2 ** attempt);
    onAttempt?.("retries");
  }
}
