import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { test, type TestContext } from "node:test";
import { DirectWriter, readDirectly } from "../src/real-sockets.ts";

async function pair(context: TestContext): Promise<readonly [Socket, Socket]> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const near = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [[far]] = await Promise.all([once(server, "connection"), once(near, "connect")]);
  server.close();
  context.after(() => [near, far].forEach((socket) => socket.destroy()));
  return [near, far];
}

test("more than a socket holds arrives whole and in order, past both streams as far as it fits", async (context) => {
  const [near, far] = await pair(context);
  const pieces: Buffer[] = [];
  far.on("data", () => assert.fail("a tested Node reads past the stream"));
  readDirectly(far, (piece) => pieces.push(Buffer.from(piece)));
  const writer = new DirectWriter(near);
  const sent: Buffer[] = [];
  const counts = { atOnce: 0, later: 0 };
  for (let number = 0; number < 400; number++) {
    const body = Buffer.alloc(number === 390 ? 300_000 : 70_001, number);
    sent.push(Buffer.from(`é${number}`, "latin1"), body);
    if (writer.write(`é${number}`, number % 2 === 0 ? body : body.toString("latin1"), () => counts.later++))
      counts.atOnce++;
  }
  near.end();
  await once(far, "end");
  assert.ok(Buffer.concat(pieces).equals(Buffer.concat(sent)));
  assert.ok(counts.atOnce > 0 && counts.later > 10 && counts.atOnce + counts.later === 400, JSON.stringify(counts));
});

test("writes through the stream reuse a buffer only after it has been written", async (context) => {
  const [near, far] = await pair(context);
  const pieces: Buffer[] = [];
  far.on("data", (piece: Buffer) => pieces.push(piece));
  const writer = new DirectWriter(Object.assign(near, { encrypted: true }));
  const sent: Buffer[] = [];
  for (let round = 0; round < 4; round++) {
    near.cork();
    const written = [20_000, 10_000, 30_000, 100].map(
      (length, place) =>
        new Promise<void>((done) => {
          sent.push(Buffer.alloc(length, 4 * round + place));
          assert.equal(writer.write("", sent.at(-1)!, done), false);
        }),
    );
    near.uncork();
    await Promise.all(written);
  }
  near.end();
  await once(far, "end");
  assert.ok(Buffer.concat(pieces).equals(Buffer.concat(sent)));
});

test("nothing is written to the number of a socket that was closed", async (context) => {
  const [near] = await pair(context);
  const writer = new DirectWriter(near);
  assert.equal(
    writer.write("a", "b", () => {}),
    true,
  );
  near.destroy();
  await pair(context);
  assert.equal(
    writer.write("a", "b", () => {}),
    false,
  );
});
