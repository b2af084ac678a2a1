// Tests that the Java agent refuses outside hosts by the same rules as the other hooks.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { loadJavaAgent } from "@azimuth/harness/compiled/real-java-agent.ts";
import { openGuard } from "@azimuth/harness/guard/real-guard.ts";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import { folderWith, needs, otherHost, outside, startMock, testInNamespace } from "./namespace.ts";

const source = `import java.net.*;
  import java.nio.channels.*;
  class Connect {
    interface Client { void connect(InetSocketAddress to) throws Exception; }
    public static void main(String[] words) {
      Client[] clients = {
        to -> { try (Socket socket = new Socket()) { socket.connect(to, 5000); } },
        to -> SocketChannel.open(to).close(),
        to -> { try (SocketChannel channel = SocketChannel.open()) { channel.socket().connect(to, 5000); } },
        to -> { try (AsynchronousSocketChannel channel = AsynchronousSocketChannel.open()) { channel.connect(to).get(); } },
      };
      for (int at = 1; at < words.length; at++) for (Client client : clients) {
        try {
          client.connect(new InetSocketAddress(words[at], Integer.parseInt(words[0])));
          System.out.println("connected");
        } catch (Exception error) {
          System.out.println(error.toString().contains("ConnectException: Azimuth refused") ? "refused" : error);
        }
      }
    }
  }`;

async function guardedJvm(context: TestContext, allowedHosts = "") {
  const cwd = folderWith(context, { "Connect.java": source });
  const { port, url } = await startMock(context, "0.0.0.0");
  const guard = await openGuard({
    target: {
      endpoint: url,
      region: "us-east-1",
      credentials: { accessKeyId: "CLUSTER", secretAccessKey: "invented" },
    },
    environment: { ...process.env, HOME: cwd, AZIMUTH_ALLOW_HOSTS: allowedHosts },
  });
  context.after(guard.close);
  const agent = await loadJavaAgent({ folder: cwd, cwd, environment: guard.environment });
  /** Returns the distinct results of the clients, and the hosts that the guard has recorded. */
  return async (isRefusing: boolean, ...hosts: string[]) => {
    guard.outside?.refuse(isRefusing);
    const command = ["java", "Connect.java", String(port), ...hosts];
    const environment = { ...guard.environment, ...agent };
    const { stdout } = await startRealProgram({ command, folder: cwd, environment }).exit;
    return [[...new Set(stdout.trim().split("\n"))], guard.outside?.takeHosts()];
  };
}

testInNamespace("the Java agent keeps sockets away from outside hosts", import.meta.filename, () => {
  const jdk = needs("a JDK", "javac --version");

  test("each kind of socket is refused only while the guard refuses outside hosts", jdk, async (context) => {
    const connect = await guardedJvm(context);
    assert.deepEqual(await connect(false, outside.host), [["connected"], []]);
    assert.deepEqual(await connect(true, outside.host, outside.address), [
      ["refused"],
      [outside.host, outside.address],
    ]);
    assert.deepEqual(await connect(true, otherHost), [["connected"], []]);
    // The namespace has no route to this private address.
    const [errors, refusedHosts] = await connect(true, "10.0.0.9");
    assert.match(String(errors), /unreachable/);
    assert.deepEqual(refusedHosts, []);
  });

  for (const allowed of [`first.example.test,${outside.host}`, "*"]) {
    test(`AZIMUTH_ALLOW_HOSTS=${allowed} allows the host`, jdk, async (context) => {
      const connect = await guardedJvm(context, allowed);
      assert.deepEqual(await connect(true, outside.host.toUpperCase(), outside.address), [["connected"], []]);
    });
  }
});
