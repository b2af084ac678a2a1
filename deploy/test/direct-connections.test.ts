// Tests which connections of a container make the agent refuse claims, and the reading of the kernel's tables.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DirectConnections } from "../compose/direct-connections.ts";
import { readPeers, type Peer } from "../compose/tcp-peers.ts";

const mail: Peer = { address: "203.0.113.7", port: 587, isOpen: true, isInProject: false };

function watch(peer: Partial<Peer>, allowedHosts: readonly string[] = []) {
  const state = { name: "instance-1", zone: "az-1", run: "1", hasStarted: true, address: null };
  const connections = new DirectConnections({
    containers: { list: () => [state, { ...state, name: "redis@az-2" }], peersOf: () => [{ ...mail, ...peer }] },
    watched: ["instance-1"],
    allowedHosts,
    lookUp: async (host) => (host === "mail.example.test" ? [mail.address] : []),
  });
  return { connections, state };
}

test("a direct connection to an outside host is a refusal until the container starts anew", async () => {
  const { connections, state } = watch({}, ["other.example.test"]);
  await connections.check(["redis@az-2"]);
  assert.equal(connections.refusal, undefined);
  await connections.check(["instance-1"]);
  await connections.check([]);
  assert.match(connections.refusal ?? "", /^instance-1 has connected to the outside host 203\.0\.113\.7, port 587, /);
  state.run = "2";
  assert.equal(connections.refusal, undefined);
});

test("private, closed and allowed connections are no refusal", async () => {
  for (const { connections } of [
    watch({ address: "192.168.65.254" }),
    watch({ isInProject: true }),
    watch({ isOpen: false }),
    ...["*", mail.address, "mail.example.test"].map((host) => watch({}, [host])),
  ]) {
    await connections.check(["instance-1"]);
    assert.equal(connections.refusal, undefined);
  }
});

test("a container has begun its work with a connection within the project, except to the proxy", async () => {
  for (const [peer, expected] of [
    [{ isInProject: true, port: 6379, isOpen: false }, ["instance-1"]],
    [{ isInProject: true, port: 7501 }, []],
    [{}, []],
  ] as const) {
    const { connections } = watch(peer);
    await connections.check([]);
    assert.deepEqual(connections.working, expected);
  }
});

test("the kernel's tables show each peer, and whether it is in one of the container's networks", () => {
  const rest = "00000000:00000000 00:00000000 00000000     0        0 20496 1\n";
  const zeros = "0".repeat(32);
  const tables: Record<string, string> = {
    route:
      "Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n" +
      "eth0\t00000000\t010064AC\t0003\t0\t0\t0\t00000000\t0\t0\t0\n" +
      "eth0\t000064AC\t00000000\t0001\t0\t0\t0\t0000FFFF\t0\t0\t0\n",
    ipv6_route: `20010db8000100000000000000000000 40 ${zeros} 00 ${zeros} 0\n${zeros} 00 ${zeros} 00 ${zeros} 0\n`,
    tcp: ["00000000:0000 0A", "0100007F:1F90 01", "030564AC:18EB 06", "077100CB:024B 01"]
      .map((peer, slot) => `   ${slot}: 020064AC:C350 ${peer} ${rest}`)
      .join(""),
    tcp6: ["0000000000000000FFFF0000077100CB", "B80D0120000001000000000005000000", "B80D0120000002000000000005000000"]
      .map((address, slot) => `   ${slot}: ${zeros}:C350 ${address}:01BB 01 ${rest}`)
      .join(""),
  };
  assert.deepEqual(
    readPeers((table) => tables[table] ?? "").map((peer) => Object.values(peer)),
    [
      ["172.100.5.3", 6379, false, true],
      ["203.0.113.7", 587, true, false],
      ["203.0.113.7", 443, true, false],
      ["2001:db8:1::5", 443, true, true],
      ["2001:db8:2::5", 443, true, false],
    ],
  );
});
