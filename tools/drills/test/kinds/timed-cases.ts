// The cases of the kinds that only a timed drill finds.
import { readHistory } from "../../src/evidence/history-file.ts";
import type { History } from "../../src/evidence/history.ts";
import { buildVerdict } from "../../src/judge/build-verdict.ts";
import { east, west, write } from "../regional-fixtures.ts";
import { add } from "../sample-verdict.ts";
import { largeHeaders, runVirtual, type Model, type Process } from "../virtual-service.ts";
import { drill, healthy, scenario, type Case } from "./case.ts";

const [reading, writing] = ["GET /things", "'PUT /things/{id}'"];
const verified = "{ send: 'PUT /things/{id}', verify: 'GET /things/{id}' }";
const service = (requests: string, { fields = "", traffic = "" } = {}) =>
  `service: { run: web, ready: /health, startup: 10s, ${fields} }\ntraffic: { rate: 15, requests: [${requests}], ${traffic} }\n`;
const withCache = (fields = "") => `services:
  web: { run: web, ready: /health, startup: 10s, env: { CACHE: "{services.cache.port}" } }
  cache: { run: cache, protocol: tcp, ${fields} }
traffic: { rate: 15, requests: [${reading}] }\n`;
const cache = "cache@az-1";
const outage = "steps: [{ fault: endpoint, effect: unavailable, for: 3s }]\n";
const slowCalls = "steps: [{ fault: responses, effect: late, ms: 500, for: 3s }]\n";
const lostZone = "steps: [{ fault: kill, target: az-2, for: 10s }]\n";
const noErrors = "assertions: [user errors: 1%]\n";

const statusOf = (hasSucceeded: boolean) => (hasSucceeded ? 200 : 503);
const store = ({ call }: Process, id: string, attributes = {}) =>
  call("PutItem", { Item: { id: { S: id }, ...attributes } });
const correct = healthy(
  ({ call }) =>
    async () =>
      statusOf(await call()),
);
/** Resolves with false if the call fails or takes 200 ms. */
const quickCall = ({ call, sleep }: Process) =>
  Promise.race([call("GetItem", { Key: { id: { S: "a" } } }), sleep(200).then(() => false)]);

async function untilSuccess({ sleep }: Process, attempt: () => Promise<boolean>): Promise<void> {
  while (!(await attempt())) await sleep(200);
}

/** Runs a step four times a second, until it returns false. */
async function loop({ sleep }: Process, step: () => Promise<boolean>): Promise<void> {
  while (await step()) await sleep(250);
}

function queue(perSecond: number, { now, sleep }: Process): () => Promise<void> {
  let freeAt = 0;
  return () => sleep((freeAt = Math.max(freeAt, now()) + 1_000 / perSecond) - now());
}

/** Each request stores an item, and a loop that begins with `poll` then stores its receipt. */
const withReceipts = (poll: string, survivesErrors: boolean): Model =>
  healthy((process) => {
    const open: string[] = [];
    void loop(process, async () => {
      if (!(await process.call(poll, {}))) return survivesErrors;
      while (open.length > 0 && (await store(process, `receipt ${open[0]}`, { sent: { BOOL: true } }))) open.shift();
      return true;
    });
    return async ({ path }) => statusOf((await store(process, path)) && open.push(path) > 0);
  });

export const timedCases: Readonly<Record<string, Case>> = {
  database: (isFixed) =>
    drill(
      service(reading) + outage,
      healthy((process) => {
        void process
          .sleep(4_000)
          .then(() => store(process, process.name))
          .then(() => process.sleep(100))
          .then(() => process.call("GetItem", { Key: { id: { S: process.name } }, ConsistentRead: true }));
        return async () => statusOf(await process.call());
      }),
      { losesWrites: !isFixed },
    ),

  "stopped-reader": (isFixed) => drill(service(writing) + outage, withReceipts("GetRecords", isFixed)),

  "stopped-worker": (isFixed) => drill(service(writing) + outage, withReceipts("Scan", isFixed)),

  "unfinished-work": (isFixed) =>
    drill(
      service(writing) + outage,
      healthy((process) => async ({ path }) => {
        if (!(await store(process, path))) return 503;
        const sendReceipt = () => store(process, `receipt ${path}`, { sent: { BOOL: true } });
        void process.sleep(500).then(async () => (isFixed ? untilSuccess(process, sendReceipt) : sendReceipt()));
        return 200;
      }),
    ),

  // The virtual cluster has one region, so additions to an item of a global table are put into its history.
  async "regional-conflict"(isFixed) {
    const { historyLines } = await runVirtual(
      `name: case\n${service(reading)}${outage}assertions: [findings: 0]`,
      correct,
    );
    const { log, readBack, descriptions, ...history } = (await readHistory(historyLines)) as History;
    const base = write(east, 3_000, "UpdateItem", add);
    const first = write(east, 4_000, "UpdateItem", add, { after: base });
    const second = write(isFixed ? east : west, 4_050, "UpdateItem", add, { after: isFixed ? first : base });
    const regions = [east, west];
    const {
      outcome,
      why,
      problems = [],
    } = buildVerdict({
      ...history,
      log: { ...log, requests: [...log.requests.map((each) => ({ ...each, region: east })), base, first, second] },
      layout: { regions: regions.map((name) => ({ name, endpoint: "" })), routers: [] },
      descriptions: regions.map((region) => ({
        ...descriptions[0]!,
        region,
        MultiRegionConsistency: "EVENTUAL",
        Replicas: [{ RegionName: region === east ? west : east, ReplicaStatus: "ACTIVE" }],
      })),
      readBack: {
        ...readBack!,
        regions: {
          regions,
          arrivals: [],
          arrivalCount: 0,
          requestCount: 0,
          isDrained: true,
          ended: history.times.ended,
          lacksArrivals: [],
          lacksRequests: [],
          gaps: [],
          convergence: [],
        },
      },
    });
    return { problems, state: why ?? outcome };
  },

  "lasting-stale"(isFixed) {
    const [prices, caches] = [new Map<string, string>(), new Set<Map<string, string>>()];
    const requests = `'PUT /prices/{shared} {"price": "{number}"}', 'GET /prices/{shared}'`;
    return drill(
      service(requests) + outage,
      healthy(({ call }) => {
        const own = new Map<string, string>();
        caches.add(own);
        return async ({ method, path, body = "" }) => {
          if (!(await call())) {
            if (!isFixed) caches.delete(own);
            return 503;
          }
          if (method === "GET") return [200, own.set(path, own.get(path) ?? prices.get(path) ?? "{}").get(path)!];
          prices.set(path, body);
          for (const each of caches) each.delete(path);
          return 200;
        };
      }),
    );
  },

  "volatile-data": (isFixed) =>
    drill(
      service(verified) + lostZone,
      healthy((process) => {
        // The instances share the memory of one of them.
        if (!isFixed && process.name === "instance-2") process.items.clear();
        return async ({ method, path }) => {
          if (!(await (isFixed && method === "PUT" ? store(process, path) : process.call()))) return 503;
          if (method === "PUT") process.items.add(path);
          return process.items.has(path) ? 200 : 404;
        };
      }),
    ),

  "lost-request": (isFixed) =>
    drill(
      service(verified) + slowCalls,
      healthy((process) => async ({ method, path }) => {
        if (method === "GET") return process.items.has(path) ? 200 : 404;
        if (!(await quickCall(process))) return isFixed ? 503 : 200;
        await store(process, path);
        process.items.add(path);
        return 200;
      }),
    ),

  "changed-item": (isFixed) =>
    drill(
      service(writing) + slowCalls,
      healthy((process) => async ({ path }) => {
        const hasPrice = await quickCall(process);
        if (!hasPrice && isFixed) return 503;
        return statusOf(await store(process, path, { price: { N: hasPrice ? "5" : "0" } }));
      }),
    ),

  "changed-response": (isFixed) =>
    drill(
      service(reading) + slowCalls,
      healthy((process) => async () => {
        if (await quickCall(process)) return [200, '["tea"]'];
        return isFixed ? 503 : [200, "[]"];
      }),
    ),

  assertion: (isFixed) => drill(`${service(reading)}${outage}assertions: [command: "${isFixed}"]`, correct),

  "broken-start": (isFixed) =>
    scenario(
      "start-during-outage",
      service(reading),
      healthy(({ call }) => {
        const settings = call();
        return async () => statusOf(((await settings) || isFixed) && (await call()));
      }),
    ),

  "blocked-start": (isFixed) =>
    scenario(
      "start-without-cache",
      withCache(),
      healthy(({ call, reach, exit, sleep }) => {
        if (!reach(cache) && !isFixed) void sleep(5).then(() => exit(1));
        return async () => (reach(cache), statusOf(await call()));
      }),
    ),

  "early-health": (isFixed) =>
    drill(service(reading) + lostZone + "assertions: [user outage: 30s, user recovery: 3s]", ({ call, now }) => {
      const readyAt = now() > 5_000 ? now() + 8_000 : 0;
      return async ({ path }) => {
        const isReady = now() >= readyAt;
        return path === "/health" ? (isReady || !isFixed ? 200 : 502) : statusOf(isReady && (await call()));
      };
    }),

  "retry-storm": (isFixed) =>
    drill(
      service(reading) + slowCalls,
      healthy((process) => {
        const work = queue(20, process);
        return async () => {
          for (let attempt = 0; attempt < (isFixed ? 1 : 8); attempt++) {
            if (await Promise.race([work().then(() => process.call()), process.sleep(200)])) return 200;
          }
          return 503;
        };
      }),
    ),

  capacity: (isFixed) =>
    drill(
      service(reading) + lostZone,
      healthy((process) => {
        const work = queue(isFixed ? 8.25 : 5.5, process);
        return async () => statusOf(await work().then(() => process.call()));
      }),
    ),

  "absent-instance": (isFixed) =>
    drill(service(reading) + lostZone, (process) => {
      const findsOldLock = process.items.has(process.name) && !isFixed;
      process.items.add(process.name);
      return findsOldLock ? async () => 502 : correct(process);
    }),

  "dead-connection": (isFixed) =>
    scenario(
      "az-1-loses-power",
      withCache("failover: 1s"),
      healthy((process) => {
        const failovers = () => process.linkTo(cache).failovers?.();
        const connectedAfter = failovers();
        return async () => {
          if (isFixed || failovers() === connectedAfter)
            return statusOf(process.reach(cache) && (await process.call()));
          for (const state of ["dead connection", "unacknowledged data"] as const) process.setLink(cache, state, true);
          return new Promise(() => {});
        };
      }),
    ),

  "no-reconnection": (isFixed) =>
    scenario(
      "cache-disconnects",
      withCache(),
      healthy(({ call, reach, linkTo, setLink }) => {
        let isClosed = false;
        return async () => {
          isClosed = linkTo(cache).condition()?.isResetting === true || (isClosed && !isFixed);
          setLink(cache, "disconnected", isClosed);
          return statusOf(!isClosed && reach(cache) && (await call()));
        };
      }),
    ),

  "lost-state"(isFixed) {
    let hasScript = false;
    const web = healthy(({ call, reach }) => {
      hasScript = true;
      return async () => statusOf((await call()) && reach(cache) && (hasScript ||= isFixed));
    });
    return scenario("cache-restarts", withCache(), (process) => {
      if (process.name === cache) hasScript = false;
      return web(process);
    });
  },

  "health-check": (isFixed) =>
    scenario(
      "errors",
      service(reading),
      ({ call }) =>
        async ({ path }) =>
          statusOf((isFixed && path === "/health") || (await call())),
    ),

  "single-instance"(isFixed) {
    let leaderSeenAt = Infinity;
    return drill(
      service(reading) + lostZone,
      healthy((process) => {
        if (process.name === "instance-2") void loop(process, async () => ((leaderSeenAt = process.now()), true));
        return async () => statusOf((isFixed || process.now() - leaderSeenAt < 300) && (await process.call()));
      }),
    );
  },

  "essential-dependency": (isFixed) =>
    scenario(
      "az-1-loses-power",
      withCache(),
      healthy(({ call, reach, linkTo }) => async () => {
        const hasCache = reach(cache) && !linkTo(cache).condition()?.isSilent;
        return statusOf((hasCache || isFixed) && (await call()));
      }),
    ),

  "slow-removal": (isFixed) =>
    drill(
      `${service(reading, { fields: `balancer: { interval: ${isFixed ? 1 : 5}s }` })}${lostZone}assertions: [user outage: 5s]`,
      correct,
    ),

  "failed-calls": (isFixed) =>
    drill(
      `${service(reading)}steps: [{ fault: responses, effect: InternalServerError, percent: 30, for: 3s }]\n${noErrors}`,
      healthy(
        ({ call }) =>
          async () =>
            statusOf((await call()) || (isFixed && (await call()))),
      ),
    ),

  "large-headers": (isFixed) =>
    drill(
      service(reading) + outage + noErrors,
      healthy(
        ({ call }) =>
          async () =>
            (await call()) || isFixed ? 200 : largeHeaders,
      ),
    ),

  // The service fails for a reason of its own, after the fault.
  unexplained: (isFixed) =>
    drill(
      service(reading) + slowCalls + noErrors,
      healthy(({ call, now }) => async () => {
        const isCompacting = !isFixed && now() > 13_000 && now() < 15_000;
        return statusOf((await call()) && !isCompacting);
      }),
    ),
};
