// Tests the guest login on every route of a console without a cluster, and the projections of responses.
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
import { parseMembers } from "@azimuth/operator/members.ts";
import { hangMs } from "../../../test/wait.ts";
import { parseConsoleArguments } from "../src/arguments.ts";
import type { ClusterNow } from "../src/cluster-watch.ts";
import { createConsole } from "../src/console.ts";
import { EventLog, type LoggedEvent } from "../src/event-log.ts";
import type { IncidentManager } from "../src/incident/incident-manager.ts";
import { incidentHandlers } from "../src/incident/incident-handlers.ts";
import { guestStatus } from "../src/sharing/guest-status.ts";
import { guestEvent, guestNow } from "../src/sharing/guest-timeline.ts";
import { hidden, only, type Projection } from "../src/sharing/projection.ts";
import { withReachableEndpoints } from "../src/sharing/reachable-endpoints.ts";

const guestRequest = { method: "GET", path: "", headers: {}, body: undefined, isGuest: true };
const emptyStatus = { at: 5_000, nodes: [], routers: [], others: [], partitions: [] } as unknown as ClusterStatus;
const traffic = () => ({ answered: 1, failed: 0, retries: 0, longestMs: 1 });
/** The routes of the guest login. It is listed here too, so that no route is opened to guests by accident. */
const permitted = [
  ..."/ /* /lab /lab/* /health /metrics /metrics/all".split(" ").map((path) => `GET ${path}`),
  ...[
    "now status history signals service nodes drills faults fault-kinds outside-faults operations operations/latest",
    "capacity capacity/processes incident incident/debriefs incident/debriefs/*",
  ].flatMap((paths) => paths.split(" ").map((path) => `GET /api/${path}`)),
  ..."events heat locate incident/declare incident/hint incident/answer incident/withdraw"
    .split(" ")
    .map((path) => `POST /api/${path}`),
];

test("the guest login is served on its routes, and refused on every other", async (context) => {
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
  for (const route of handler.routes.filter((each) => !permitted.includes(each))) {
    const { status, body } = await call(route, "guest:class");
    assert.equal(status, 403, route);
    assert.match((body as { error: string }).error, /^The guest login cannot use .*, because it (changes|can show)/);
  }
  assert.equal((await handler({ ...guestRequest, method: "HEAD", path: "/api/drills/report/a" })).status, 403);
  assert.equal(sent.length, 0, "a refused request reaches no process");
  for (const route of permitted) {
    assert.ok(![401, 403].includes((await call(route, "guest:class")).status), route);
    if (!/ \/(health|metrics)$/.test(route)) assert.equal((await call(route, "guest:secret")).status, 401, route);
  }
  assert.equal((await call("POST /api/kill", "ada:secret")).status, 502, "the first login's command is forwarded");
});

test("a member that is added to a response does not reach a guest until it is listed", async () => {
  const planted = { note: "canary", details: { note: "canary" } };
  const fault = {
    id: "kill az-1",
    fault: { kind: "kill", target: "az-1" },
    processes: ["node-1"],
    since: 1,
    until: null,
  };
  const node = { name: "node-1", zone: "az-1", state: "up", copies: 1, holdsControl: true, moving: 0 };
  const body = {
    ...planted,
    faults: [{ ...fault, ...planted, fault: { ...fault.fault, ...planted } }],
    // A listed member has become an object.
    nodes: [{ ...node, ...planted }, { name: planted }],
  };
  const handler = createConsole(
    {
      clock: new ManualClock(),
      random: createSeededRandom("1"),
      builtInDrills: () => [],
      metrics: async () => "",
      fetchJson: async () => ({ kind: "reply", status: 200, body }),
    },
    {
      cluster: "c",
      nodes: parseMembers("node-1=az-1=a:1"),
      routers: [],
      agents: ["b:1"],
      timeoutMs: 1,
      actionTimeoutMs: 1,
    },
  );
  for (const [path, shown] of [
    ["/api/faults", { faults: [fault], problems: [] }],
    ["/api/nodes", { nodes: [node, {}] }],
  ] as const) {
    assert.match(JSON.stringify((await handler({ ...guestRequest, path, isGuest: false })).body), /canary/);
    assert.deepEqual((await handler({ ...guestRequest, path })).body, shown);
  }
});

// The type check fails if one of these errors compiles.
export const typeErrors: readonly Projection<{ name: string; added?: string; inner: { key: string } }>[] = [
  only("name", { added: hidden, inner: only("", { key: () => "…" }) }),
  // @ts-expect-error There is no decision on `added`.
  only("name", { inner: only("key") }),
  // @ts-expect-error There is no decision on `key`.
  only("name added", { inner: only("") }),
  // @ts-expect-error An object cannot be shown as a whole.
  only("name added inner"),
  // @ts-expect-error The page needs `name`.
  only("added", { name: hidden, inner: only("key") }),
  // @ts-expect-error There is no such member.
  only("name added removed", { inner: only("key") }),
];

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
    const shown = guestNow({ faults: [current], seenFaults: log.faults, events: log.events } as unknown as ClusterNow);
    assert.doesNotMatch(JSON.stringify([shown, causes]), /canary/);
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
  assert.deepEqual(guestEvent({ ...split, region: "us-west-2", sentence: "At canary, T split" } as LoggedEvent), {
    ...split,
    region: "us-west-2",
    token: "0123456789abcdef…",
    keyRange: "a part of a hidden key",
    sentence: "us-west-2: Partition 1 of T split because an operator requested it; its second half is partition 2",
  });
  assert.deepEqual(
    guestNow({
      drill: { findings: ["canary"] },
      status: { partitions: [{ splitting: { child: 2, at: "0123456789abcdef63" }, lastToken: null }] },
    } as unknown as ClusterNow),
    { drill: null, status: { partitions: [{ splitting: { child: 2, at: "0123456789abcdef…" }, lastToken: null }] } },
  );
  const log = new EventLog();
  const nodes = [{ name: "node-1", state: "exited", problem: "said canary, and exited" }];
  for (const status of [emptyStatus, { ...emptyStatus, nodes } as unknown as ClusterStatus])
    log.observe({ status, faults: [], traffic });
  assert.match(log.events[0]!.sentence, /canary/);
  assert.equal(guestEvent(log.events[0]!).sentence, "node-1 exited unexpectedly");
  assert.equal(guestStatus({ nodes } as unknown as ClusterStatus).nodes[0]?.problem, "exited unexpectedly");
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
    assert.match(guestEvent(last.events[0]!).sentence, shown);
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
