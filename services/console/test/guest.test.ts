// Tests the guest login on every route of a console without a cluster, and the removal of keys from responses.
// test/access/guest.test.ts searches the responses of a real cluster for keys.
import assert from "node:assert/strict";
import { test } from "node:test";
import { describeEvent } from "@azimuth/cluster/events/describe-event.ts";
import { catalogEntries } from "@azimuth/faults/catalog.ts";
import type { Fault } from "@azimuth/faults/fault.ts";
import { describeFault, nameOf } from "@azimuth/faults/fault-names.ts";
import { parseFault } from "@azimuth/faults/parse-fault.ts";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { faultImpairments } from "@azimuth/operator/availability/fault-impairments.ts";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { loginHeaders } from "@azimuth/operator/http.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import { startHttpServer } from "@azimuth/operator/http-server.ts";
import { hangMs } from "../../../test/wait.ts";
import { parseConsoleArguments } from "../src/arguments.ts";
import { createConsole } from "../src/console.ts";
import { EventLog } from "../src/event-log.ts";
import type { IncidentManager } from "../src/incident/incident-manager.ts";
import { incidentHandlers } from "../src/incident/incident-handlers.ts";
import { routesByGuestAccess } from "../src/sharing/guest-routes.ts";
import { withReachableEndpoints } from "../src/sharing/reachable-endpoints.ts";
import { withoutKeys } from "../src/sharing/without-keys.ts";

const guestRequest = { method: "GET", path: "", headers: {}, body: undefined, isGuest: true };
const emptyStatus = { at: 5_000, nodes: [], routers: [], others: [], partitions: [] } as unknown as ClusterStatus;
const traffic = () => ({ answered: 1, failed: 0, retries: 0, longestMs: 1 });

test("every route is classified once, and the guest login is served or refused accordingly", async (context) => {
  const sent: string[] = [];
  const handler = createConsole(
    {
      clock: new ManualClock(),
      random: createSeededRandom("1"),
      builtInDrills: () => [],
      metrics: async () => "",
      pageFiles: async () => ({ "index.html": "<body>", "page.js": "" }),
      labFiles: async () => ({ "page.js": "" }),
      fetchJson: async (url) => (sent.push(url), { kind: "unreachable", reason: "ECONNREFUSED" }),
    },
    { cluster: "c", nodes: [], routers: [], agents: ["agent:1"], timeoutMs: 1, actionTimeoutMs: 1 },
  );
  assert.deepEqual(
    handler.routes.toSorted(),
    Object.values(routesByGuestAccess).flat().toSorted(),
    "classify each route in src/sharing/guest-routes.ts",
  );

  const server = await startHttpServer({
    listen: "127.0.0.1:0",
    port: "console",
    handler,
    failed: assert.ifError,
    login: { text: "ada:secret", isAskedOnLoopback: true },
    guestLogin: "guest:class",
  });
  context.after(() => server.close());
  const call = async (route: string, login: string) => {
    const [method, path] = route.replace("*", "page.js").split(" ") as ["GET" | "POST", string];
    const body = method === "POST" ? { target: "az-1" } : undefined;
    const options = { method, body, headers: loginHeaders(login), timeoutMs: hangMs };
    const reply = await createFetchJson()(`http://${server.address}${path}`, options);
    assert.ok(reply.kind === "reply", route);
    return reply;
  };
  const { open, filtered, confidential, changing } = routesByGuestAccess;
  for (const route of [...confidential, ...changing]) {
    const { status, body } = await call(route, "guest:class");
    assert.equal(status, 403, route);
    assert.match((body as { error: string }).error, /^The guest login cannot use .*, because it (changes|can show)/);
  }
  assert.equal(sent.length, 0, "a refused request reaches no process");
  for (const route of [...open, ...filtered]) {
    assert.ok(![401, 403].includes((await call(route, "guest:class")).status), route);
    if (!/ \/(health|metrics)$/.test(route)) assert.equal((await call(route, "guest:secret")).status, 401, route);
  }
  assert.equal((await call("POST /api/kill", "ada:secret")).status, 502, "the first login's command is forwarded");
});

test("no parameter of a fault that holds a key reaches a guest, in its id, its sentence or another sentence", () => {
  const cases = catalogEntries.flatMap(({ name, parameters, example }) =>
    Object.keys(parameters)
      .filter((each) => /key/i.test(each))
      .map((parameter) => ({
        kind: name,
        ...example,
        ...(name === "corrupt" && { key: "canary" }),
        [parameter]: "a\ncanary at b",
      })),
  );
  assert.ok(cases.length >= 8);
  for (const input of cases) {
    const parsed = parseFault(input);
    assert.ok(parsed.kind !== "invalid", JSON.stringify(parsed));
    const fault = parsed.spec as Fault;
    const sentence = describeFault(fault);
    const current = { id: nameOf(fault), fault, sentence, since: 1, until: null, processes: ["router-1"] };
    const log = new EventLog();
    for (const faults of [[current], []]) log.observe({ status: emptyStatus, faults, traffic });
    assert.deepEqual(
      log.events.map((event) => event.sentence.includes(sentence)),
      [true, true],
    );
    const causes = faultImpairments([current], ["router-1"], 2);
    const shown = withoutKeys({ faults: [current, ...log.faults], events: log.events, causes });
    assert.doesNotMatch(JSON.stringify(shown), /canary/);
    assert.equal(shown.faults[0]?.sentence, sentence.replace(/a\ncanary at b…?/, "…"));
  }
});

test("a split's key, a drill's results and a process's error output do not reach a guest, however they are worded", () => {
  const split = describeEvent(
    {
      kind: "split",
      cause: "operator",
      partition: 1,
      table: "T",
      child: 2,
      token: "0123456789abcdef63",
      keyRange: 'id ≥ "canary"',
    },
    0,
  );
  assert.deepEqual(withoutKeys({ ...split, region: "us-west-2", sentence: "At canary, T split" }), {
    ...split,
    region: "us-west-2",
    token: "0123456789abcdef…",
    keyRange: "a part of a hidden key",
    sentence: "us-west-2: Partition 1 of T split because an operator requested it; its second half is partition 2",
  });
  assert.deepEqual(
    withoutKeys({
      drill: { findings: ["canary"] },
      splitting: { child: 2, at: "0123456789abcdef63" },
      lastToken: null,
    }),
    { drill: null, splitting: { child: 2, at: "0123456789abcdef…" }, lastToken: null },
  );
  const log = new EventLog();
  const nodes = [{ name: "node-1", state: "exited", problem: "said canary, and exited" }];
  for (const status of [emptyStatus, { ...emptyStatus, nodes } as unknown as ClusterStatus])
    log.observe({ status, faults: [], traffic });
  assert.match(log.events[0]!.sentence, /canary/);
  assert.equal(withoutKeys(log.events)[0]?.sentence, "node-1 exited unexpectedly");
  assert.equal(withoutKeys(nodes)[0]?.problem, "exited unexpectedly");
});

test("saved events keep their sentences for guests, and those of an older console are hidden from guests", () => {
  const log = new EventLog();
  log.note(1, "canary", "bad", "a key");
  const older = { events: [{ id: 1, at: 1, kind: "fault", sentence: "canary", tone: "bad" }], faults: [], outside: [] };
  for (const [saved, shown] of [
    [log.save(), /^a key$/],
    [older, /^An older version/],
  ] as const) {
    const [next, last] = [new EventLog(), new EventLog()];
    next.restore(JSON.parse(JSON.stringify(saved)), 2);
    last.restore(next.save(), 3);
    assert.equal(last.events[0]?.sentence, "canary");
    assert.match(withoutKeys(last.events)[0]!.sentence, shown);
  }
});

test("a guest's download of a debrief has the outcome of the check, without its findings", () => {
  const debrief = {
    name: "a",
    description: "",
    seed: 1,
    grade: "correct",
    notes: [],
    faults: [],
    times: [],
    check: { outcome: "failed", text: "The drill's check failed. A write of canary was lost." },
    timeline: [
      { at: 0, text: "Fault: node-1 is killed." },
      { at: 1, text: "The incident ended." },
    ],
  };
  const serve = incidentHandlers({ viewOf: () => ({ debrief }) } as unknown as IncidentManager)[
    "GET /api/incident/debriefs/*"
  ];
  assert.match(String(serve("a.md", { ...guestRequest, isGuest: false }).body), /canary was lost/);
  const text = String(serve("a.md", guestRequest).body);
  assert.doesNotMatch(text, /canary/);
  assert.match(text, /check failed\.\n[^]*The incident ended/);
});

test("the endpoints of a shared cluster have the host through which a visitor came", () => {
  const routers = [{ endpoint: "http://127.0.0.1:8001" }, { endpoint: null }, { endpoint: "https://db.example" }];
  const status = {
    endpoint: "http://localhost:8000",
    routers,
    regions: [{ ...routers[0], routers }],
  } as unknown as ClusterStatus;
  const moved = [{ endpoint: "http://class.example:8001" }, ...routers.slice(1)];
  assert.deepEqual(withReachableEndpoints(status, "class.example:8080"), {
    endpoint: "http://class.example:8000",
    routers: moved,
    regions: [{ ...moved[0], routers: moved }],
  });
  for (const host of ["127.0.0.1:8080", "localhost", "a b", undefined])
    assert.equal(withReachableEndpoints(status, host), status);
});

test("a guest login is refused if it is malformed or would restrict nobody", () => {
  const parse = (words: string) => () => parseConsoleArguments(words.split(" "), {}).guestLogin;
  assert.equal(parse("--no-login --login a:b --guest-login a:c")(), "a:c");
  assert.throws(parse("--guest-login class"), /--guest-login is of the form NAME:PASSWORD/);
  assert.throws(parse("--login a:b --guest-login a:b"), /must differ/);
  assert.throws(parse("--no-login --guest-login a:b"), /needs --login/);
});
