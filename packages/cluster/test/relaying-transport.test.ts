// Tests that the changes of a path are reported when they happen, even if no further message takes that path.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ManualClock } from "@azimuth/foundation/manual-clock.ts";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import type { TransportHandlers } from "@azimuth/rpc/transport.ts";
import { PathReports } from "../src/relay/path-reports.ts";
import { RelayingTransport } from "../src/relay/relaying-transport.ts";

const keepalive = { kind: "heartbeats", beats: [] } as const;

/** Starts the nodes a, b and c. The link between a and b is cut, and a has had the time to choose c as its relay. */
function startRelayed({ wasConnected = true } = {}) {
  const clock = new ManualClock();
  const link = { isCut: true };
  const changes: string[] = [];
  const handlersByName = new Map<string, TransportHandlers>();
  const nodes = ["a", "b", "c"].map((name) => ({ name, zone: name }));
  const [a, b] = nodes.map(({ name: self }) => {
    const transport = new RelayingTransport(
      {
        self,
        setRoute: () => {},
        isConnected: () => true,
        close: (done) => done(),
        start: (handlers) => void handlersByName.set(self, handlers),
        send(to, message) {
          if (!link.isCut || [self, to].includes("c"))
            clock.after(1, () => handlersByName.get(to)!.message(self, message));
        },
      },
      {
        clock,
        log: silentLogger,
        nodes: () => nodes,
        pathChanged: (peer, via) => changes.push(`${self}-${peer} ${via ?? "direct"}`),
      },
    );
    transport.start({ message: () => {}, peerUp: () => {}, peerDown: () => {} });
    return transport;
  }) as [RelayingTransport, RelayingTransport];
  const connect = (): void => {
    handlersByName.get("a")!.peerUp("b");
    handlersByName.get("b")!.peerUp("a");
  };
  if (wasConnected) connect();
  clock.advance(60_000);
  a.suspect("b");
  const changesWithin = (ms: number): string[] => {
    clock.advance(ms);
    return changes.splice(0);
  };
  return { a, b, link, handlersByName, connect, changesWithin, first: changesWithin(1000) };
}

test("the end that chooses a relay reports it, and reports the return to the direct link", () => {
  const { link, changesWithin, first } = startRelayed();
  assert.deepEqual(first, ["a-b c"]);
  link.isCut = false;
  assert.deepEqual(changesWithin(6000), ["a-b direct"]);
});

test("the other end follows a relay until the messages through it stop", () => {
  const { a, changesWithin } = startRelayed();
  for (const expected of [["b-a c"], [], []]) {
    a.send("b", keepalive);
    assert.deepEqual(changesWithin(1000), expected);
  }
  assert.deepEqual(changesWithin(600), ["b-a direct"]);
});

test("a new connection ends a followed relay at once", () => {
  const { a, handlersByName, changesWithin } = startRelayed();
  a.send("b", keepalive);
  changesWithin(10);
  handlersByName.get("b")!.peerUp("a");
  assert.deepEqual(changesWithin(0), ["b-a direct"]);
});

test("a link whose relay a new connection has ended is unproven until it responds", () => {
  for (const isCut of [true, false]) {
    const { a, link, connect, changesWithin } = startRelayed();
    assert.deepEqual(a.unprovenLinks(), []);
    link.isCut = isCut;
    connect();
    assert.deepEqual([a.relayedLinks(), a.unprovenLinks()], [[], ["b"]]);
    changesWithin(300);
    assert.deepEqual(a.unprovenLinks(), isCut ? ["b"] : []);
    changesWithin(1000);
    assert.deepEqual([a.relayedLinks().length, a.unprovenLinks()], [isCut ? 1 : 0, []]);
  }
});

test("a closed transport reports nothing more", () => {
  const { a, b, changesWithin } = startRelayed();
  a.send("b", keepalive);
  assert.deepEqual(changesWithin(10), ["b-a c"]);
  b.close(() => {});
  assert.deepEqual(changesWithin(2000), []);
});

test("a link that opens late at a start is relayed meanwhile, and neither end reports it", () => {
  const { a, link, connect, changesWithin, first } = startRelayed({ wasConnected: false });
  assert.deepEqual([first, changesWithin(5000), a.relayedLinks()], [[], [], [{ peer: "b", via: "c" }]]);
  // This message reaches the other end through the relay, after the link has opened.
  a.send("b", keepalive);
  link.isCut = false;
  connect();
  assert.deepEqual(changesWithin(30_000), []);
});

test("a process that lacks CPU time during its start reports no brief relay, and a later one does", () => {
  for (const [stalledAtMs, stallMs, expected] of [
    [8000, 300, []],
    [8000, 0, ["c"]],
    [70_000, 300, ["c"]],
  ] as const) {
    const clock = new ManualClock();
    let lateMs = 0;
    const reported: unknown[] = [];
    const lateClock = { now: () => clock.now() + lateMs, after: clock.after.bind(clock) };
    const reports = new PathReports(lateClock as never, (_peer, via) => reported.push(via));
    reports.connected("b");
    clock.advance(stalledAtMs);
    lateMs = stallMs;
    clock.advance(1000);
    reports.changed("b", "c");
    assert.deepEqual(reported, expected);
  }
});

test("a link that is broken from the start is reported after ten seconds", () => {
  const { link, connect, changesWithin } = startRelayed({ wasConnected: false });
  assert.deepEqual([changesWithin(9000), changesWithin(1000)], [[], ["a-b c"]]);
  link.isCut = false;
  connect();
  assert.deepEqual(changesWithin(0), ["a-b direct"]);
});
