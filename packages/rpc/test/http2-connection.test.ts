// Tests that a client which violates HTTP/2 loses its connection, and does no other harm.
import assert from "node:assert/strict";
import { connect, type Socket } from "node:net";
import { test } from "node:test";
import { silentLogger } from "@azimuth/foundation/logger.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { type DriverName, driverNames } from "@azimuth/rpc/drivers/driver.ts";
import { createGrpcTransport } from "@azimuth/rpc/grpc-transport.ts";
import { encodeHeaders } from "@azimuth/rpc/drivers/builtin/header-codec.ts";
import { controlFrame, flag, frameType, preface } from "@azimuth/rpc/drivers/builtin/http2-frames.ts";
import { defaultTransportLimits, type TransportLimits } from "@azimuth/rpc/limits.ts";
import { TestProcess } from "./transport-conformance.ts";

const clock = createRealClock();
const noBytes = Buffer.alloc(0);
const call = encodeHeaders([
  [":method", "POST"], [":scheme", "http"], [":path", "/azimuth.Peer/Channel"], [":authority", "local"],
  ["content-type", "application/grpc"],
  ["azimuth-process", "caller"], ["azimuth-cluster", "test"], ["azimuth-incarnation", "1"],
]);
const opening = [preface, controlFrame(frameType.settings, 0, 0, noBytes)];
const callFrame = controlFrame(frameType.headers, flag.endHeaders, 1, call);

/** Gives `body` a fresh connection, and expects the process to close it. */
async function ends(driver: DriverName, limits: Partial<TransportLimits>, body: (socket: Socket) => void): Promise<string[]> {
  const { promise, resolve: onListening } = Promise.withResolvers<number>();
  const local = new TestProcess(createGrpcTransport({
    self: "local", clusterId: "test", listen: "127.0.0.1:0", clock, log: silentLogger, onListening, driver,
    limits: { ...defaultTransportLimits, ...limits },
  }));
  const socket = connect(await promise, "127.0.0.1");
  socket.on("error", () => {});
  const closed = new Promise<void>((resolve) => socket.on("close", () => resolve()));
  body(socket);
  await closed;
  if (local.events.includes("up caller")) await local.untilEvent("down caller");
  await new Promise<void>((resolve) => local.transport.close(resolve));
  return local.events;
}

function name(text: string, body: (driver: DriverName) => Promise<void>, drivers: readonly DriverName[] = driverNames): void {
  for (const driver of drivers) test(`${driver}: ${text}`, { timeout: 30_000 }, () => body(driver));
}

name("a client that does not acknowledge pings is disconnected", async (driver) => {
  const events = await ends(driver, { pingPeriodMs: 20, pingTimeoutMs: 60 }, (socket) => {
    socket.resume();
    socket.write(Buffer.concat([...opening, callFrame]));
  });
  assert.deepEqual(events, ["up caller", "down caller"]);
});

name("a connection on which no stream is opened is closed", async (driver) => {
  assert.deepEqual(await ends(driver, { idleMs: 50 }, (socket) => socket.resume().write(Buffer.concat(opening))), []);
});

name("a client that exceeds its window is disconnected", async (driver) => {
  // The beginning of a longer message.
  const data = controlFrame(frameType.data, 0, 1, Buffer.from([0, 0, 9, 0, 0, ...new Uint8Array(70_000)]));
  const events = await ends(driver, { windowBytes: 65_535 }, (socket) => {
    socket.resume().write(Buffer.concat([...opening, callFrame, data]));
  });
  assert.deepEqual(events, ["up caller", "down caller"]);
}, ["builtin"]);

name("headers that never end are cut off", async (driver) => {
  const begin = controlFrame(frameType.headers, 0, 1, noBytes);
  const more = Array.from({ length: 2000 }, () => controlFrame(frameType.continuation, 0, 1, noBytes));
  assert.deepEqual(await ends(driver, {}, (socket) => socket.resume().write(Buffer.concat([...opening, begin, ...more]))), []);
});

name("headers in parts, with padding and a priority, are understood", async (driver) => {
  const padded = Buffer.concat([Buffer.of(3), Buffer.alloc(5), call.subarray(0, 20), Buffer.alloc(3)]);
  const first = controlFrame(frameType.headers, flag.padded | flag.priority, 1, padded);
  const second = controlFrame(frameType.continuation, flag.endHeaders, 1, call.subarray(20));
  const reset = controlFrame(frameType.resetStream, 0, 1, Buffer.alloc(4));
  const events = await ends(driver, {}, (socket) => {
    socket.resume().write(Buffer.concat([...opening, first, second, reset]));
  });
  assert.deepEqual(events, ["up caller", "down caller"]);
}, ["builtin"]);

name("headers whose parts come in several reads are understood, though each read uses the same memory", async (driver) => {
  const ping = (text: string): Buffer => controlFrame(frameType.ping, 0, 0, Buffer.from(text));
  const first = controlFrame(frameType.headers, 0, 1, call.subarray(0, 20));
  const second = controlFrame(frameType.continuation, flag.endHeaders, 1, call.subarray(20));
  const reset = controlFrame(frameType.resetStream, 0, 1, Buffer.alloc(4));
  const events = await ends(driver, {}, (socket) => {
    // The acknowledgement of a ping shows that the data sent with it was read.
    socket.on("data", (bytes: Buffer) => {
      if (bytes.includes("read one")) socket.write(Buffer.concat([ping("read two"), first]));
      if (bytes.includes("read two")) socket.write(Buffer.concat([second, reset]));
    });
    socket.write(Buffer.concat([...opening, ping("read one")]));
  });
  assert.deepEqual(events, ["up caller", "down caller"]);
}, ["builtin"]);

name("a client that floods the connection with pings is disconnected", async (driver) => {
  const pings = Buffer.concat(Array.from({ length: 5000 }, () => controlFrame(frameType.ping, 0, 0, Buffer.alloc(8))));
  await ends(driver, { pendingAcksMax: 100 }, (socket) => {
    socket.write(Buffer.concat([...opening, callFrame, pings]));
    socket.resume();
  });
});
