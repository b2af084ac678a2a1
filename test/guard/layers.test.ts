// Tests each layer of the guard with real programs, invented keys and mock servers.
import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import { createServer as createHttp2Server } from "node:http2";
import { createServer } from "node:net";
import { test, type TestContext } from "node:test";
import { fileURLToPath } from "node:url";
import type { GuardSpec } from "@azimuth/harness/guard/guard.ts";
import { listFromLsof, listFromProc } from "@azimuth/harness/guard/real-connection-table.ts";
import { openGuard } from "@azimuth/harness/guard/real-guard.ts";
import { listen } from "@azimuth/harness/guard/real-listeners.ts";
import type { CommandLine } from "@azimuth/harness/programs/program.ts";
import { startRealProgram } from "@azimuth/harness/programs/real-program.ts";
import { createAgentProxy, shareAwsFiles } from "../../deploy/compose/agent-guard.ts";
import { awsHost, folderWith, needs, otherHost, outside, startMock, testInNamespace } from "./namespace.ts";

const sdk = JSON.stringify(import.meta.resolve("@aws-sdk/client-dynamodb"));
const commonFiles = {
  ".aws/credentials": "[work]\naws_access_key_id = PLANTED\naws_secret_access_key = invented\n",
  ".aws/config":
    "[profile work]\nregion = eu-west-1\nignore_configured_endpoint_urls = true\nuse_fips_endpoint = true\n",
  "get.cjs":
    "fetch(process.argv[2]).then(({ status }) => console.log(status), ({ cause }) => console.log(cause.code));",
  "get.py": "import sys, urllib.request as u\nprint(u.build_opener(u.ProxyHandler({})).open(sys.argv[1]).status)",
  "sdk.mjs": `import { DynamoDB } from ${sdk}; await new DynamoDB({ profile: "work", endpoint: process.argv[2] }).listTables();`,
  "sdk.py":
    "import boto3, sys\n" +
    "boto3.Session(profile_name='work').client('dynamodb', endpoint_url=[*sys.argv, None][1]).list_tables()",
};
const refusedInNode = "ERR_AZIMUTH_AWS_REFUSED";

async function guarded(context: TestContext, spec: Partial<GuardSpec> = {}, files: Record<string, string> = {}) {
  const folder = folderWith(context, { ...commonFiles, ...files });
  const mock = await startMock(context);
  const target = {
    endpoint: mock.url,
    region: "us-east-1",
    credentials: { accessKeyId: "CLUSTER", secretAccessKey: "invented" },
  };
  const guard = await openGuard({
    target,
    ...spec,
    environment: { ...process.env, HOME: folder, ...spec.environment },
  });
  context.after(guard.close);
  const run = async (command: CommandLine) =>
    (await startRealProgram({ command, folder, environment: guard.environment }).exit).output.trim();
  return { mock, guard, run };
}

testInNamespace("the guard's layers keep programs away from AWS", import.meta.filename, () => {
  const python = needs("python3", "python3 -V");
  const curl = needs("curl", "curl -V");

  for (const [program, options] of [
    ["node sdk.mjs", {}],
    ["python3 sdk.py", needs("boto3", "python3 -c 'import boto3'")],
  ] as const) {
    test(
      `${program}: a named profile has the cluster's key and no route to AWS, unless that is allowed`,
      options,
      async (context) => {
        const { mock, guard, run } = await guarded(context, { environment: { AWS_USE_FIPS_ENDPOINT: "true" } });
        await run(program);
        assert.match(await run(`${program} ${mock.aws}`), /Azimuth refused a connection to mock\./);
        assert.deepEqual(mock.seen, ["POST / CLUSTER"]);
        assert.deepEqual([guard.takeEvents().refusedHosts, guard.takeEvents().refusedHosts], [[awsHost], []]);
        const inner = await guarded(context, { environment: guard.environment, allowAws: true });
        await inner.run(`${program} ${inner.mock.aws}`);
        assert.deepEqual(inner.mock.seen, ["POST / PLANTED"]);
      },
    );

    test(
      `${program}: the profile has the cluster's key without the variables that name the files`,
      options,
      async (context) => {
        const { mock, run } = await guarded(context);
        await run(`unset AWS_CONFIG_FILE AWS_SHARED_CREDENTIALS_FILE; ${program}`);
        assert.deepEqual(mock.seen, ["POST / CLUSTER"]);
        assert.match(
          await run(["node", "-p", "fs.readFileSync(os.homedir() + '/.aws/credentials', 'utf8')"]),
          /PLANTED/,
        );
      },
    );
  }

  test("the Node hook covers TLS, HTTP/2, threads and a proxy in the code", async (context) => {
    const { mock, run } = await guarded(context);
    const secure = mock.aws.replace("http", "https");
    const output = await run([
      "node",
      "-e",
      `
      for (const each of [
        https.get("${secure}"), http2.connect("${secure}"), net.connect(${mock.port}, "${awsHost.toUpperCase()}"),
        http.get("${mock.url}", { path: "${mock.aws}/" }),
        http.request("${mock.url}", { method: "CONNECT", path: "${awsHost}:${mock.port}" }).end(),
        http.get("${mock.aws}", { lookup: dns.lookup }), https.get("${secure}", { lookup: dns.lookup }),
        new worker_threads.Worker("./get.cjs", { argv: ["${mock.aws}"] }),
      ]) each.on("error", ({ code }) => console.log(code));`,
    ]);
    assert.deepEqual(output.split("\n"), Array(8).fill(refusedInNode));
    assert.deepEqual(mock.seen, []);
    assert.equal(await run(`node get.cjs ${mock.other}`), "200");
  });

  test("the Node hook refuses a connection that was opened before it, or while AWS was allowed", async (context) => {
    const hook = JSON.stringify(fileURLToPath(import.meta.resolve("@azimuth/harness/hooks/node/guard.cjs")));
    for (const isHooked of [false, true]) {
      const { mock, guard } = await guarded(context);
      const allowing = await guarded(context, { allowAws: true });
      const script = `const agent = new http.Agent({ keepAlive: true });
        const get = (url) => new Promise((resolve) => {
          http.get(url, { agent }, (reply) => resolve(reply.resume().statusCode))
            .on("error", ({ code }) => resolve(code));
        });
        const fetched = (url) =>
          fetch(url).then((reply) => reply.text().then(() => reply.status), ({ cause }) => cause.code);
        async function callAll(path) {
          for (const url of ["${mock.aws}", "${mock.other}"]) {
            console.log(await get(url + path), await fetched(url + path));
          }
          await timers.promises.setTimeout(50);
        }
        callAll("/before").then(() => {
          require(${hook}).guardProcess(${JSON.stringify(guard.environment["AZIMUTH_GUARD"])});
          return callAll("/after");
        });`;
      const environment = isHooked ? allowing.guard.environment : process.env;
      const { output } = await startRealProgram({ command: ["node", "-e", script], folder: "/", environment }).exit;
      assert.deepEqual(output.trim().split("\n"), [
        "200 200",
        "200 200",
        `${refusedInNode} ${refusedInNode}`,
        "200 200",
      ]);
      assert.deepEqual(mock.seen, [...Array(4).fill("GET /before"), ...Array(2).fill("GET /after")]);
      assert.deepEqual(guard.takeEvents().refusedHosts, [awsHost]);
    }
  });

  test("the Node hook refuses an earlier TLS connection, also through a tunnel", async (context) => {
    const hook = JSON.stringify(fileURLToPath(import.meta.resolve("@azimuth/harness/hooks/node/guard.cjs")));
    const { guard } = await guarded(context);
    // A pre-shared key needs no certificate.
    const script = `const [psk, shared] = [Buffer.alloc(16), { ciphers: "PSK+HIGH", maxVersion: "TLSv1.2" }];
      const server = tls.createServer({ ...shared, pskCallback: () => psk }, (socket) => socket.pipe(process.stdout));
      server.listen(0, "127.0.0.1", async () => {
        const { port } = server.address();
        const client = { ...shared, pskCallback: () => ({ psk, identity: "a" }), checkServerIdentity() {} };
        const tunnel = { socket: net.connect(port, "127.0.0.1"), servername: "${awsHost}" };
        const sockets = [{ host: "${awsHost}", port }, tunnel]
          .map((options) => tls.connect({ ...client, ...options }));
        await Promise.all(sockets.map((socket) => events.once(socket, "secureConnect")));
        require(${hook}).guardProcess(${JSON.stringify(guard.environment["AZIMUTH_GUARD"])});
        for (const socket of sockets) socket.on("error", ({ code }) => console.log(code)).end("arrived");
        server.close();
      });`;
    const { exit } = startRealProgram({ command: ["node", "-e", script], folder: "/", environment: process.env });
    assert.equal((await exit).output.trim(), `${refusedInNode}\n${refusedInNode}`);
  });

  test("a mock that takes over a socket's handle, as nock does, is not refused", async (context) => {
    const { mock, guard, run } = await guarded(context);
    const output = await run([
      "node",
      "-e",
      `
      const socket = net.connect({ host: "${awsHost}", port: ${mock.port}, lookup: dns.lookup });
      socket.on("connectionAttempt", () => (socket._handle.connect = () => console.log("mocked")));`,
    ]);
    assert.deepEqual([output, guard.takeEvents().refusedHosts], ["mocked", []]);
  });

  test("the Node hook survives a new NODE_OPTIONS and an empty environment", async (context) => {
    const { mock, run } = await guarded(context);
    assert.equal(await run(`NODE_OPTIONS=--no-warnings node get.cjs ${mock.aws}`), refusedInNode);
    for (const method of ["spawn", "spawnSync", "execFileSync"]) {
      const code = `child_process.${method}(process.execPath, ["get.cjs", "${mock.aws}"], { env: {}, stdio: "inherit" })`;
      assert.equal(await run(["node", "-e", code]), refusedInNode);
    }
  });

  test("Node does not see the guard's proxy, but its children do", async (context) => {
    const { guard, run } = await guarded(context);
    assert.equal(
      await run(["node", "-p", 'process.env.HTTPS_PROXY + " " + child_process.execSync("echo $HTTPS_PROXY")']),
      `undefined ${guard.environment["HTTPS_PROXY"]}`,
    );
  });

  test(
    "Python does not see the guard's proxy once it mocks connections, but its children do",
    python,
    async (context) => {
      const { mock, guard, run } = await guarded(context, {}, { "vcr.py": "" });
      const output = await run([
        "python3",
        "-uc",
        `import os, subprocess, urllib.request as u
print(u.getproxies().get("https"))
import vcr
print(u.getproxies().get("https"))
os.system("echo $HTTPS_PROXY")
subprocess.run("echo $HTTPS_PROXY", shell=True, env=dict(os.environ))
u.urlopen("${mock.aws}")`,
      ]);
      const proxy = guard.environment["HTTPS_PROXY"];
      assert.deepEqual(output.split("\n").slice(0, 4), [proxy, "None", proxy, proxy]);
      assert.match(output, /AwsRefusedError/);
    },
  );

  test(
    "the Python hook works without the proxy, in a child with an environment of its own",
    python,
    async (context) => {
      const { mock, run } = await guarded(context);
      const strip = [
        "python3",
        "-c",
        "import subprocess as s, sys; s.run([sys.executable, *sys.argv[1:]], env={'PYTHONPATH': 'src'})",
      ];
      assert.match(await run([...strip, "get.py", mock.aws]), /AwsRefusedError/);
      assert.deepEqual(mock.seen, []);
      assert.equal(await run([...strip, "get.py", mock.other]), "200");
      assert.equal(await run([...strip, "-c", "import os; print(os.environ['AWS_ENDPOINT_URL'])"]), mock.url);
    },
  );

  test("the user's NODE_OPTIONS and sitecustomize still run", python, async (context) => {
    const { run } = await guarded(
      context,
      { environment: { NODE_OPTIONS: "--require ./own.cjs", PYTHONPATH: "own" } },
      { "own.cjs": "console.log('node')", "own/sitecustomize.py": "print('python')" },
    );
    assert.equal(await run("node -e 0; python3 -c 0"), "node\npython");
  });

  test("both hooks report a closed port", python, async (context) => {
    const { guard, run } = await guarded(context);
    await run("node get.cjs http://localhost:8000; python3 get.py http://localhost:8001");
    assert.deepEqual(guard.takeEvents(), { refusedHosts: [], closedPorts: [8000, 8001], nonEmulators: [] });
  });

  test("the proxy refuses AWS whatever NO_PROXY says, and passes on other hosts", curl, async (context) => {
    for (const NO_PROXY of ["", "*", ".amazonaws.com", "com"]) {
      const { mock, guard, run } = await guarded(context, { environment: { NO_PROXY } });
      assert.match(await run(`curl -sS ${mock.aws}; curl -sS --proxytunnel ${mock.aws}`), /Azimuth refused[^]*403/);
      assert.equal(await run(`curl -sS ${mock.other}/a?b; curl -sS --proxytunnel ${mock.other}/c`), "{}{}");
      assert.deepEqual([mock.seen, guard.takeEvents().refusedHosts], [["GET /a?b", "GET /c"], [awsHost]]);
    }
  });

  test(
    "other hosts go through the user's proxy with its login, unless the user excludes them",
    curl,
    async (context) => {
      const own = await startMock(context);
      const environment = { http_proxy: own.url, HTTPS_PROXY: own.url.replace("//", "//me:p%40ss@") };
      const { mock, run } = await guarded(context, { environment });
      await run(`curl ${mock.aws} ${mock.other}; curl --proxytunnel ${mock.aws} ${mock.other}`);
      const excluding = await guarded(context, { environment: { ...environment, no_proxy: "*" } });
      await excluding.run(`curl ${mock.other}/direct`);
      assert.deepEqual(own.seen, [`GET ${mock.other}/`, `CONNECT ${otherHost}:${mock.port} me:p@ss`]);
      assert.deepEqual(mock.seen, ["GET /direct"]);
    },
  );

  test(
    "AZIMUTH_ALLOW_HOSTS opens one host in all layers",
    needs("curl and python3", "curl -V && python3 -V"),
    async (context) => {
      const { mock, run } = await guarded(context, { environment: { AZIMUTH_ALLOW_HOSTS: awsHost } });
      assert.equal(
        await run(`node get.cjs ${mock.aws}; python3 get.py ${mock.aws}; curl -sS ${mock.aws}`),
        "200\n200\n{}",
      );
    },
  );

  test(
    "all layers refuse an outside host while they are asked to, unless it is allowed",
    needs("curl and python3", "curl -V && python3 -V"),
    async (context) => {
      const far = await startMock(context, outside.address);
      const callAll = (url: string) => `node get.cjs ${url}; python3 get.py ${url}; curl -sS ${url}; curl -sSp ${url}`;
      const { mock, guard, run } = await guarded(context);
      const answered = "200\n200\n{}{}";
      assert.equal(await run(callAll(`http://${outside.host}:${far.port}`)), answered);
      guard.outside?.refuse(true);
      for (const host of [outside.host, outside.address]) {
        assert.match(await run(callAll(`http://${host}:${far.port}`)), /^ECONNREFUSED\n/);
        assert.deepEqual([far.seen.length, guard.outside?.takeHosts()], [4, [host]]);
      }
      assert.equal(await run(callAll(mock.other)), answered);
      for (const AZIMUTH_ALLOW_HOSTS of [outside.host, "*"]) {
        const open = await guarded(context, { environment: { AZIMUTH_ALLOW_HOSTS } });
        open.guard.outside?.refuse(true);
        assert.equal(await open.run(callAll(`http://${outside.host}:${far.port}`)), answered);
        assert.equal(await open.run(`node get.cjs ${mock.aws}`), refusedInNode);
      }
    },
  );

  test("a connection from before the refusal ends when it is used again", python, async (context) => {
    const far = await startMock(context, outside.address);
    const mark = "/refuses-outside";
    const programs = [
      [
        "node",
        "-e",
        `const socket = net.connect(${far.port}, "${outside.host}", () => {
          fs.writeFileSync(process.env.AZIMUTH_GUARD + "${mark}", "");
          socket.end("GET / HTTP/1.0\\r\\n\\r\\n").resume();
        });`,
      ],
      [
        "python3",
        "-c",
        `import http.client, os
client = http.client.HTTPConnection(os.environ["HTTPS_PROXY"][7:])
client.set_tunnel("${outside.host}", ${far.port})
client.connect()
open(os.environ["AZIMUTH_GUARD"] + "${mark}", "w")
client.request("GET", "/")
client.getresponse()`,
      ],
    ];
    for (const program of programs) {
      const { guard, run } = await guarded(context);
      await run(program);
      assert.deepEqual([far.seen, guard.outside?.takeHosts()], [[], [outside.host]]);
    }
  });

  test("an HTTP/2 session from before the refusal refuses its next request and write", async (context) => {
    const paths: unknown[] = [];
    const server = createHttp2Server((request, response) => {
      paths.push(request.url);
      request.on("data", (text) => paths.push(`${text}`));
      if (request.method === "GET") response.end();
    });
    const far = await listen(server, outside.address, 0);
    context.after(far.close);
    const { guard, run } = await guarded(context);
    const script = `const session = http2.connect("http://${outside.host}:${far.port}");
      const open = session.request({ ":path": "/open", ":method": "POST" });
      session.request({ ":path": "/start" }).resume().on("end", () => {
        fs.writeFileSync(process.env.AZIMUTH_GUARD + "/refuses-outside", "");
        session.request({ ":path": "/repeated" }).on("error", ({ code }) => {
          console.log(code);
          open.on("error", ({ code }) => (console.log(code), session.close())).write("repeated");
        });
      });`;
    assert.equal(await run(["node", "-e", script]), "ECONNREFUSED\nECONNREFUSED");
    assert.deepEqual([paths, guard.outside?.takeHosts()], [["/open", "/start"], [outside.host]]);
  });

  /** Starts a program that keeps a connection to the outside host open, and resolves when the host has accepted it. */
  async function connected(context: TestContext, program: "bash" | "titled" | "node", spec: Partial<GuardSpec> = {}) {
    const server = createServer();
    const far = await listen(server, outside.address, 0);
    const { guard } = await guarded(context, spec);
    const command = {
      bash: ["bash", "-c", `exec 3<>/dev/tcp/${outside.address}/${far.port}; echo; read -u 3`],
      // A process that sets its title, as Puma does, loses its variables in the process table.
      titled: ["env", "-i", "bash", "-c", `exec 3<>/dev/tcp/${outside.address}/${far.port}; echo; read -u 3`],
      node: ["node", "-e", `net.connect(${far.port}, "${outside.host}", () => console.log()).resume()`],
    }[program];
    const { environment } = guard;
    await new Promise((onOutput) => void startRealProgram({ command, folder: "/", environment, onOutput }));
    context.after(far.close);
    return { guard, port: far.port };
  }

  test("the guard reports a connection that it cannot refuse, and no other", async (context) => {
    const others = [
      await connected(context, "node"),
      await connected(context, "bash", { environment: { AZIMUTH_ALLOW_HOSTS: outside.host } }),
      await connected(context, "bash", { environment: { AZIMUTH_ALLOW_HOSTS: "*" } }),
      await guarded(context),
    ];
    const [notRepeated, native] = [await connected(context, "bash"), await connected(context, "bash")];
    const reported: unknown[] = [];
    for (const { guard } of [...others, notRepeated]) void guard.outside?.direct.then((each) => reported.push(each));
    for (const { guard } of [...others, native]) guard.outside?.refuse(true);
    const { address, port } = (await native.guard.outside?.direct) ?? {};
    assert.deepEqual([address, port, reported], [outside.address, native.port, []]);
  });

  test("the Python hook vouches for an allowed host, whose address may have changed", python, async (context) => {
    const far = await listen(createServer(), outside.address, 0);
    context.after(far.close);
    const { guard, run } = await guarded(context, {
      environment: { AZIMUTH_ALLOW_HOSTS: outside.host },
    });
    const script = `import socket; print(socket.create_connection(("${outside.host}", ${far.port})).getsockname()[1])`;
    const localPort = await run(["python3", "-c", script]);
    const events = readFileSync(`${guard.environment["AZIMUTH_GUARD"]}/events`, "utf8");
    assert.equal(events, `hooked ${localPort}:${far.port}\n`);
  });

  test("lsof and /proc show the same connections and guards", needs("lsof", "lsof -v"), async (context) => {
    for (const { guard, port } of [await connected(context, "bash"), await connected(context, "titled")]) {
      for (const list of [listFromProc, listFromLsof]) {
        const own = (await list(await list([]))).filter((each) => each.port === port);
        assert.deepEqual(
          own.map((each) => [each.address, each.guard]),
          [[outside.address, guard.environment["AZIMUTH_GUARD"]]],
        );
      }
    }
  });

  test("the container agent's proxy refuses AWS, and outside hosts for a confined container", curl, async (context) => {
    const [mock, far] = [await startMock(context), await startMock(context, outside.address)];
    const [api, said] = [{ confined: ["other"], refusedHosts: new Set<string>() }, [] as string[]];
    const server = createAgentProxy(
      { api, nameAt: () => "web", hasJoined: () => false, say: (text) => void said.push(text) },
      {},
    );
    const { port, close } = await listen(server, "127.0.0.1", 0);
    context.after(close);
    const command = `curl -sSp -x 127.0.0.1:${port} ${mock.aws} ${mock.other} http://${outside.host}:${far.port}`;
    const call = () => startRealProgram({ command, folder: "/", environment: process.env }).exit;
    await call();
    api.confined = ["web"];
    await call();
    assert.deepEqual([mock.seen.length, far.seen.length, [...api.refusedHosts]], [2, 1, [outside.host]]);
    assert.match(said.join("\n"), /^.*belongs to AWS\.\n.*mail\.example\.test.*AZIMUTH_ALLOW_HOSTS\.$/);
  });

  test("the container agent lends the login of the user's proxy only to the instances", curl, async (context) => {
    const own = await startMock(context);
    for (const isInstance of [false, true]) {
      const api = { confined: [], refusedHosts: new Set<string>() };
      const deps = { api, nameAt: () => undefined, hasJoined: () => isInstance, say() {} };
      const server = createAgentProxy(deps, { HTTPS_PROXY: own.url.replace("//", "//me:invented@") });
      const { port, close } = await listen(server, "127.0.0.1", 0);
      context.after(close);
      const command = `curl -sSp -x 127.0.0.1:${port} http://${otherHost}:1`;
      await startRealProgram({ command, folder: "/", environment: process.env }).exit;
      assert.deepEqual(own.seen, isInstance ? [`CONNECT ${otherHost}:1 me:invented`] : []);
    }
  });

  test("the container agent shares the user's profiles with the cluster's key", (context) => {
    const folder = folderWith(context, { ...commonFiles, "shared/boto": "" });
    shareAwsFiles({ home: folder, generated: `${folder}/shared` }, { AWS_ACCESS_KEY_ID: "CLUSTER" });
    const path = `${folder}/shared/config`;
    assert.match(readFileSync(path, "utf8"), /\[profile work\]\naws_access_key_id = CLUSTER\n.*\nregion = eu-west-1/);
    assert.equal(statSync(path).mode & 0o777, 0o644);
  });

  test("the JVM uses the proxy", needs("a JDK", "javac --version"), async (context) => {
    const { mock, guard, run } = await guarded(
      context,
      {},
      {
        "Get.java": `class Get { public static void main(String[] urls) throws Exception {
        for (String url : urls) java.net.URI.create(url).toURL().openStream().close(); } }`,
      },
    );
    await run(`java Get.java ${mock.other}/other ${mock.aws}/aws`);
    assert.deepEqual([mock.seen, guard.takeEvents().refusedHosts], [["GET /other"], [awsHost]]);
  });

  test("other providers are removed, and the user's endpoints and saved Go flags are kept", async (context) => {
    const providers = {
      AWS_WEB_IDENTITY_TOKEN_FILE: "a",
      AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: "/a",
      AWS_SECRET_KEY: "a",
    };
    const {
      guard: { environment },
    } = await guarded(
      context,
      { environment: { ...providers, AWS_ENDPOINT_URL_S3: "http://localhost:9000" } },
      { ".config/go/env": "GOFLAGS=-tags=a\n" },
    );
    assert.deepEqual(
      Object.keys(providers).filter((name) => name in environment),
      [],
    );
    assert.partialDeepStrictEqual(environment, {
      AWS_ENDPOINT_URL_S3: "http://localhost:9000",
      GOFLAGS: "-tags=a -count=1",
    });
  });
});
