// Tests how a server finds the user of a local connection, with real sockets and the kernel's tables.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { on, once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket, type TcpNetConnectOpts } from "node:net";
import { networkInterfaces } from "node:os";
import { text } from "node:stream/consumers";
import { test, type TestContext } from "node:test";
import { callerOf, canTellCallers, checkAllowedUsers, serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";

const owner = canTellCallers() ? "owner" : "unknown";
const needsRoot = {
  skip: (process.platform !== "linux" || process.getuid?.() !== 0) && "only Linux's superuser can become another user",
};
const hasIpv6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === "::1"));

async function listen(context: TestContext, host: string, server = createServer()) {
  await once(server.listen({ host, port: 0, backlog: 1_000 }), "listening");
  context.after(() => server.close());
  const accepted = on(server, "connection");
  const next = async (): Promise<Socket> => {
    const [socket] = (await accepted.next()).value as [Socket];
    context.after(() => socket.destroy());
    return socket.on("error", () => undefined);
  };
  return { port: (server.address() as AddressInfo).port, next };
}

/** Connects as the user nobody. `then` is JavaScript that runs with the connected `socket`. */
function connectAsNobody(context: TestContext, options: TcpNetConnectOpts, then = "socket.pipe(process.stdout)") {
  const script = `process.setuid(65534); const socket = net.connect(${JSON.stringify(options)}, () => { ${then} })`;
  const child = spawn(process.execPath, ["-e", script], { stdio: ["ignore", "pipe", "inherit"] });
  context.after(() => child.kill());
  return child;
}

const families = [
  ["127.0.0.1", "127.0.0.1"],
  ["127.0.0.1", "::ffff:127.0.0.1"],
  ["::", "127.0.0.1"],
  ["::", "::ffff:127.0.0.1"],
  ["::1", "::1"],
] as const;

for (const [bound, host] of families) {
  const skip = needsRoot.skip || (!hasIpv6 && `${bound}${host}`.includes(":") && "this machine has no IPv6");
  test(`a server on ${bound} tells its owner from another user who connects to ${host}`, { skip }, async (context) => {
    const { port, next } = await listen(context, bound);
    connect({ host, port }).on("error", () => undefined);
    assert.equal(await callerOf(await next()), "owner");
    connectAsNobody(context, { host, port });
    assert.equal(await callerOf(await next()), "other");
  });
}

test("another user gains nothing from the owner's source port on another address", needsRoot, async (context) => {
  const { port, next } = await listen(context, "127.0.0.1");
  connect({ host: "127.0.0.1", port }).on("error", () => undefined);
  const own = await next();
  connectAsNobody(context, { host: "127.0.0.1", port, localAddress: "127.0.0.2", localPort: own.remotePort! });
  const other = await next();
  assert.deepEqual(await Promise.all([callerOf(own), callerOf(other)]), ["owner", "other"]);
});

test(
  "a client that has closed its socket before the lookup is not taken for the superuser",
  needsRoot,
  async (context) => {
    const { port, next } = await listen(context, "127.0.0.1", createServer({ pauseOnConnect: true }));
    for (const close of ["socket.end('request', () => process.exit())", "socket.resetAndDestroy()"]) {
      await once(connectAsNobody(context, { host: "127.0.0.1", port }, close), "close");
      assert.equal(await callerOf(await next()), "other");
    }
  },
);

test("connections beyond the first chunk of the table are found, each only once", async (context) => {
  const { port, next } = await listen(context, "127.0.0.1");
  const sockets: Socket[] = [];
  // Closed connections stay in the table for a minute, and need no file descriptors.
  for (let count = 0; count < 2_100; count++) {
    const client = connect({ host: "127.0.0.1", port }).on("error", () => undefined);
    const socket = await next();
    if (count >= 2_000) sockets.push(socket);
    else await once(client.resume().end(), "close");
  }
  assert.deepEqual(new Set(await Promise.all(sockets.map(async (socket) => callerOf(socket)))), new Set([owner]));
  assert.deepEqual(new Set(sockets.map(callerOf)), new Set([owner]));
});

test("lookups end in the order in which they began, so concurrent requests keep theirs", async (context) => {
  const { port, next } = await listen(context, "127.0.0.1");
  const sockets: Socket[] = [];
  for (let count = 0; count < 20; count++) {
    connect({ host: "127.0.0.1", port }).on("error", () => undefined);
    // The table may list the sockets in the order of their ports.
    sockets.splice(count % 2 === 0 ? 0 : count, 0, await next());
  }
  const ended: number[] = [];
  await Promise.all(sockets.map((socket, at) => Promise.resolve(callerOf(socket)).then(() => ended.push(at))));
  assert.deepEqual(ended, [...sockets.keys()]);
});

test(
  "a relay gets all of its owner's bytes, even if it reads late, and none of another user's",
  needsRoot,
  async (context) => {
    const received: string[] = [];
    const server = createServer({ allowHalfOpen: true }, (socket) =>
      setTimeout(async () => {
        const chunks: Buffer[] = [];
        await once(
          socket.on("data", (chunk: Buffer) => chunks.push(chunk)),
          "end",
        );
        received.push(chunks.join(""));
        socket.end("served");
      }, 20),
    );
    const { port } = await listen(context, "127.0.0.1", serveOnlyOwner(server));
    assert.equal(await text(connect({ host: "127.0.0.1", port }).end("own")), "served");
    const other = connectAsNobody(
      context,
      { host: "127.0.0.1", port },
      "socket.write('other'); socket.pipe(process.stdout)",
    );
    assert.match(await text(other.stdout), /^HTTP\/1.1 403 [^]*AZIMUTH_ALLOW_USERS/);
    assert.deepEqual(received, ["own"]);
  },
);

test("a name in AZIMUTH_ALLOW_USERS is refused", () => {
  checkAllowedUsers({ AZIMUTH_ALLOW_USERS: "33, 1001" });
  assert.throws(() => checkAllowedUsers({ AZIMUTH_ALLOW_USERS: "33,www-data" }), /user IDs.* not "www-data"/);
});
