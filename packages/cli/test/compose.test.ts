// Tests the override files of `azimuth compose`, and how a drill finds their service. test/compose runs one in Docker.
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { parse } from "yaml";
import { runCommandLine } from "../src/command-line.ts";
import { readComposeService } from "../src/compose/compose-service.ts";
import { findDrill } from "../src/drills/drill-files.ts";
import { findInvocation } from "../src/invocation.ts";

async function compose(file: string | Buffer, ...words: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), "azimuth-compose-"));
  try {
    writeFileSync(join(folder, "docker-compose.yml"), file);
    let output = "";
    const print = (text: string): void => void (output += text);
    const invocation = findInvocation({ root: folder, isCheckout: false, workingDirectory: folder, environment: {} });
    const context = { invocation, environment: {}, print, warn: print, ask: undefined, colour: false, columns: undefined, now: () => 0 };
    const code = await runCommandLine(context, ["compose", ...words]);
    assert.deepEqual(readFileSync(join(folder, "docker-compose.yml")), Buffer.from(file));
    const text = readdirSync(folder).length === 1 ? "" : readFileSync(join(folder, "compose.azimuth.yaml"), "utf8");
    return { code, output, text, services: parse(text, { logLevel: "error" })?.services };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

const project = `services:
  web:
    build: .
    container_name: my-web
    ports: ["8080:\${PORT:-3000}", "9229:9229"]
    links: ["store:ddb", queue]
    environment: ["AWS_ACCESS_KEY_ID=made-up"]
    networks: { back: { aliases: [www] } }
  store:
    image: amazon/dynamodb-local:2.5.2
    hostname: dynamo
    command: -jar DynamoDBLocal.jar -port 8001
    ports: [{ target: 8001, published: 8000 }]
    networks: [back]
  queue: { image: redis }
`;

test("the load balancer and the cluster take the places of the service and the emulator", async () => {
  const { code, services, text, output } = await compose(project, "web", "--zone", "queue=az-3", "--env", "DB={host}:{port}");
  assert.equal(code, 0, output);
  assert.match(text, /^ {2}web: !override$.*^ {2}store: !override$/ms);
  const { web, store, "web-1": first, "web-2": second } = services;
  assert.deepEqual([web.ports, web.container_name, web.networks.back], [["8080:${PORT:-3000}"], "my-web", { aliases: ["www"] }]);
  assert.deepEqual([store.ports, store.hostname, store.command[2]], [[{ target: 8001, published: 8000 }], "dynamo", "0.0.0.0:8001"]);
  assert.deepEqual(second.links, ["queue", "container-agent:store", "container-agent:dynamo", "container-agent:ddb"]);
  assert.deepEqual([second.environment.DB, second.environment.AWS_ACCESS_KEY_ID], ["container-agent:8001", undefined]);
  assert.deepEqual(["build" in first, "build" in second, second.image], [false, true, first.image], "only the first builds");
  assert.deepEqual([second.tmpfs, services.queue.tmpfs], [["/.azimuth/az-2/instance-2"], ["/.azimuth/az-3/queue"]]);
  assert.match(output, /console will be at http:\/\/127.0.0.1:8090/);
});

test("a service in a zone that has the name of an instance is told apart from that instance", async () => {
  const { services } = await compose(`${project}  instance-2: { image: redis }`, "web", "--zone", "instance-2=az-1");
  assert.deepEqual([services["web-2"].tmpfs, services["instance-2"].tmpfs],
    [["/.azimuth/az-2/instance-2"], ["/.azimuth/az-1/instance-2@dependency"]]);
});

test("a drill knows which services must run in a zone before any has started", async () => {
  const { services } = await compose(project, "web", "--port", "80", "--zone", "queue=az-3");
  const { environment } = services.azimuth;
  assert.deepEqual(readComposeService(environment)?.dependencies, [{ name: "queue", zone: "az-3" }]);
  assert.throws(() => readComposeService({ ...environment, AZIMUTH_COMPOSE_DEPENDENCIES: "queue" }), /must list NAME=ZONE/);
});

test("without an emulator the instances get the cluster's key, and LocalStack keeps the other services", async () => {
  const alone = await compose("services:\n  web: { image: w, expose: [80] }", "web");
  assert.match(alone.services["web-3"].environment.AWS_ACCESS_KEY_ID, /AKIAAZIMUTHCOMPOSE00/);
  const fromShell = await compose(project.replace("=made-up", "=${KEY}"), "web");
  assert.match(fromShell.services["web-3"].environment.AWS_ACCESS_KEY_ID, /AKIAAZIMUTHCOMPOSE00/);
  assert.match(alone.output, /starts without tables/);
  const { services } = await compose("services:\n  web: { image: w, expose: [80] }\n  aws: { image: localstack/localstack }", "web");
  assert.deepEqual([services["aws-others"].extends.service, services["router-3"].environment.AZIMUTH_OTHER_SERVICES],
    ["aws", "http://aws-others:4566"]);
});

test("a file from Windows, or with anchors and extends, gives the same result", async () => {
  const { text } = await compose(project, "web");
  const windows = Buffer.from(`\ufeff${project.replaceAll("\n", "\r\n")}`, "utf16le");
  assert.equal((await compose(windows, "web")).text, text);
  const derived = "x-ports: &ports { expose: [81] }\nservices:\n  base: { <<: *ports, image: w }\n  web: { extends: base }";
  assert.match((await compose(derived, "web")).output, /listen on port 81/);
});

test("a request that cannot work gets one sentence, and writes nothing", async () => {
  for (const [file, words, message] of [
    [project, ["api"], /has no service api; there are web, store, queue\./],
    [project, ["queue"], /does not say on which port queue listens: give --port\./],
    [project, ["web", "--zone", "store=az-1"], /store can have only one role/],
    [project, ["web", "--zone", "queue=az-9"], /--zone takes a service and one of az-1/],
    [project, ["web", "--request", "fetch it"], /--request must be a method and a path/],
    [project, ["web", "--tables", "../t.json"], /must be in the folder of the compose file/],
    [`${project}  web-2: { image: w }`, ["web"], /has a service web-2, and Azimuth needs that name/],
    [`${project}  web-2: { image: w }`, ["web", "--zone", "web-2=az-1"], /needs the name web-2 .*: rename web-2 in/],
    ["services:\n  node: { image: w, expose: [80] }", ["node"], /needs the name node-1 .*: rename node in/],
    [`${project}  second: { image: dynalite }`, ["web"], /store and second look like DynamoDB/],
    ["services:\n  web: { network_mode: host }", ["web"], /web has a "network_mode"/],
    ["services: [", ["web"], /^docker-compose.yml cannot be read: [^\n]*$/],
  ] as const) {
    const { code, output, text } = await compose(file, ...words);
    assert.match(output, message);
    assert.deepEqual([code > 0, text], [true, ""]);
  }
});

test("a drill without an application gets the file's service and traffic, in which a dollar sign stays text", async () => {
  const words = ["--port", "80", "--ready", "/up", "--request", 'PUT /a/{id} {"price": "$5: x"}', "--request", "GET /a",
    "--verify", "GET /a/{id}"];
  const { environment } = (await compose(project, "web", ...words)).services.azimuth;
  const composed = readComposeService({ ...environment,
    AZIMUTH_COMPOSE_SERVICE: environment.AZIMUTH_COMPOSE_SERVICE.replaceAll("$$", "$") });
  const { service, traffic } = findDrill(tmpdir(), "zone-loses-power", { composed });
  assert.deepEqual([service?.compose, service?.port, service?.ready], ["web", 80, "/up"]);
  assert.deepEqual(traffic && "requests" in traffic && traffic.requests.map(({ json, verify }) => [json, verify?.path]),
    [[{ price: "$5: x" }, "/a/{id}"], [undefined, undefined]]);
  assert.equal(findDrill(tmpdir(), "zone-loses-power").service, undefined);
});
