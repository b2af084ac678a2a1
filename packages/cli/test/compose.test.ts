// Tests the override files of `azimuth compose`, and how a drill finds their service. test/compose runs one in Docker.
import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { test } from "node:test";
import { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import { DynamoDBStreamsClient } from "@aws-sdk/client-dynamodb-streams";
import { readComposeService } from "../src/compose/compose-service.ts";
import { findDrill } from "../src/drills/drill-files.ts";
import { compose } from "./compose-folder.ts";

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
  queue: { image: own-queue }
`;

test("Compose fills in a variable that --env refers to, so its value stays out of the file", async () => {
  const { code, services, output } = await compose(project, "web", "--env", "DB=$1:{env.PASSWORD}@{host}");
  assert.equal(code, 0, output);
  assert.equal(services["web-1"].environment.DB, "$$1:${PASSWORD}@container-agent");
});

test("the load balancer and the cluster take the places of the service and the emulator", async () => {
  const { code, services, text, output } = await compose(
    project,
    "web",
    "--zone",
    "queue=az-3",
    "--env",
    "DB={host}:{port}",
  );
  assert.equal(code, 0, output);
  assert.match(text, /^ {2}web: !override$.*^ {2}store: !override$/ms);
  const { web, store, "web-1": first, "web-2": second } = services;
  assert.deepEqual(
    [web.ports, web.container_name, web.networks.back],
    [["8080:${PORT:-3000}", "9229:9229"], "my-web", { aliases: ["www"] }],
  );
  assert.deepEqual(
    [store.ports, store.hostname, store.command[2]],
    [[{ target: 8001, published: 8000 }], "dynamo", "0.0.0.0:8001"],
  );
  assert.deepEqual(second.links, ["queue", "container-agent:store", "container-agent:dynamo", "container-agent:ddb"]);
  assert.deepEqual([second.environment.DB, second.environment.AWS_ACCESS_KEY_ID], ["container-agent:8001", undefined]);
  assert.deepEqual(
    ["build" in first, "build" in second, second.image],
    [false, true, first.image],
    "only the first builds",
  );
  assert.deepEqual([second.tmpfs, services.queue.tmpfs], [["/.azimuth/az-2/instance-2"], ["/.azimuth/az-3/queue"]]);
  assert.match(output, /console will be at http:\/\/127.0.0.1:8090/);
});

test("on the instances' network, DynamoDB's host names lead to the agent, unless the project has them", async () => {
  const own = "dynamodb.eu-west-1.amazonaws.com";
  const { services } = await compose(
    `${project}  tls: { image: own, networks: { back: { aliases: [${own}] } } }`,
    "web",
  );
  const { aliases } = services["container-agent"].networks.azimuth;
  assert.ok(services["web-1"].networks.includes("azimuth"));
  assert.deepEqual(
    ["dynamodb.us-east-1.amazonaws.com", "dynamodb.cn-north-1.amazonaws.com.cn", own].map((host) =>
      aliases.includes(host),
    ),
    [true, true, false],
  );
});

test("the agent has every host name that the SDK derives for DynamoDB and its streams", async () => {
  const { aliases } = (await compose(project, "web")).services["container-agent"].networks.azimuth;
  for (const Region of ["us-east-1", "ca-west-1", "us-gov-west-1", "eu-west-1", "cn-north-1", "eusc-de-east-1"]) {
    for (const { config } of [new DynamoDBClient({ region: Region }), new DynamoDBStreamsClient({ region: Region })]) {
      for (const UseFIPS of /^(us|ca)-/.test(Region) ? [false, true] : [false]) {
        for (const UseDualStack of [false, true]) {
          const { hostname } = config.endpointProvider({ Region, UseFIPS, UseDualStack }).url;
          assert.ok(aliases.includes(hostname), hostname);
        }
      }
    }
  }
});

test("a service in a zone that has the name of an instance is told apart from that instance", async () => {
  const { services } = await compose(`${project}  instance-2: { image: own }`, "web", "--zone", "instance-2=az-1");
  assert.deepEqual(
    [services["web-2"].tmpfs, services["instance-2"].tmpfs],
    [["/.azimuth/az-2/instance-2"], ["/.azimuth/az-1/instance-2@dependency"]],
  );
});

test("a drill knows which services must run in a zone before any has started", async () => {
  const { services } = await compose(project, "web", "--port", "80", "--zone", "queue=az-3");
  const { environment } = services.azimuth;
  assert.partialDeepStrictEqual(readComposeService(environment)?.service.backends, [
    { name: "queue", zones: ["az-3"], isDirect: true },
  ]);
  assert.throws(
    () => readComposeService({ ...environment, AZIMUTH_COMPOSE_DEPENDENCIES: "queue" }),
    /must list NAME=ZONE/,
  );
});

test("the instances send other AWS services' calls to the cluster, and keep no key that AWS could accept", async () => {
  const environmentOf = async (file: string) => (await compose(file, "web")).services["web-2"].environment;
  const withVariable = (variable: string) => environmentOf(project.replace("AWS_ACCESS_KEY_ID=made-up", variable));
  assert.equal((await withVariable("AWS_PROFILE=work")).AWS_ENDPOINT_URL, "http://container-agent:8001");
  assert.equal((await withVariable("AWS_ENDPOINT_URL=http://own:4566")).AWS_ENDPOINT_URL, undefined);
  assert.equal(
    (await environmentOf(project.replace("own-queue", "softwaremill/elasticmq"))).AWS_ENDPOINT_URL,
    undefined,
  );
  assert.match(
    (await withVariable(`AWS_ACCESS_KEY_ID=AKIA${"A".repeat(16)}`)).AWS_ACCESS_KEY_ID,
    /AKIAAZIMUTHCOMPOSE00/,
  );
});

test("without an emulator the instances get the cluster's key, and LocalStack keeps the other services", async () => {
  const alone = await compose("services:\n  web: { image: w, expose: [80] }", "web");
  assert.match(alone.services["web-3"].environment.AWS_ACCESS_KEY_ID, /AKIAAZIMUTHCOMPOSE00/);
  const fromShell = await compose(project.replace("=made-up", "=${KEY}"), "web");
  assert.match(fromShell.services["web-3"].environment.AWS_ACCESS_KEY_ID, /AKIAAZIMUTHCOMPOSE00/);
  assert.match(alone.output, /starts without tables/);
  const { services } = await compose(
    "services:\n  web: { image: w, expose: [80] }\n  aws: { image: localstack/localstack }",
    "web",
  );
  assert.deepEqual(
    [services["aws-others"].extends.service, services["router-3"].environment.AZIMUTH_OTHER_SERVICES],
    ["aws", "http://aws-others:4566"],
  );
});

test("a file from Windows, or with anchors and extends, gives the same result", async () => {
  const { text } = await compose(project, "web");
  const windows = Buffer.from(`\ufeff${project.replaceAll("\n", "\r\n")}`, "utf16le");
  assert.equal((await compose(windows, "web")).text, text);
  const derived =
    "x-ports: &ports { expose: [81] }\nservices:\n  base: { <<: *ports, image: w }\n  web: { extends: base }";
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
    ["include: [docker-compose.yml]", ["web"], /included or extended more than 10 levels deep/],
    [{ "compose.yaml": project, "compose.azimuth.zones.yaml": "services: { gone: {} }" }, ["web"], /places gone, but/],
    [
      {
        "compose.yaml": project,
        "compose.azimuth.zones.yaml": "services: { queue: { protocol: tcp, port: 1, failover: soon } }",
      },
      ["web"],
      /^compose.azimuth.zones.yaml: failover must be a duration/,
    ],
    [{ "compose.yaml": project, ".env": "A=1\nB='open" }, ["web"], /\.env:2 must have the form NAME=VALUE/],
    ["services:\n  web: { extends: gone }", ["web"], /web extends gone, which is not in docker-compose.yml/],
    ["services: [", ["web"], /^docker-compose.yml cannot be read: [^\n]*$/],
  ] as const) {
    const { code, output, text } = await compose(file, ...words);
    assert.match(output, message);
    assert.deepEqual([code > 0, text], [true, ""]);
  }
});

test("a drill without an application gets the file's service and traffic, in which a dollar sign stays text", async () => {
  const words = [
    "--port",
    "80",
    "--ready",
    "/up",
    "--request",
    'PUT /a/{id} {"price": "$5: x"}',
    "--request",
    "GET /a",
    "--verify",
    "GET /a/{id}",
  ];
  const { environment } = (await compose(project, "web", ...words)).services.azimuth;
  const composed = readComposeService({
    ...environment,
    AZIMUTH_COMPOSE_SERVICE: environment.AZIMUTH_COMPOSE_SERVICE.replaceAll("$$", "$"),
  });
  const { service, traffic } = findDrill(tmpdir(), "zone-loses-power", { composed });
  assert.deepEqual([service?.compose, service?.port, service?.ready], ["web", 80, "/up"]);
  assert.deepEqual(
    traffic && "requests" in traffic && traffic.requests.map(({ json, verify }) => [json, verify?.path]),
    [
      [{ price: "$5: x" }, "/a/{id}"],
      [undefined, undefined],
    ],
  );
  assert.equal(findDrill(tmpdir(), "zone-loses-power").service, undefined);
});

const api = "services:\n  api: { image: a, ports: ['3000:3000'] }\n";

test("includes, override files and .env are resolved as by Compose", async () => {
  const { services, output, text } = await compose(
    {
      "compose.yaml": `include: [db/compose.yaml]\n${api}  site: { image: nginx, ports: ["\${SITE}:80"] }`,
      "compose.override.yaml": "services:\n  api: { ports: !override ['4000:4000'], volumes: ['./src:/src'] }",
      ".env": "SITE=8080",
      "db/.env": "TAG=7",
      "db/compose.yaml": "services:\n  ddb: { image: amazon/dynamodb-local }\n  cache: { image: 'redis:${TAG}' }",
    },
    "api",
  );
  assert.match(
    output,
    /listen on port 4000[^]*replaces ddb[^]*127.0.0.1:8090[^]*-f compose.yaml -f compose.override.yaml -f/,
  );
  assert.deepEqual([services.api.ports, services["api-2"].volumes], [["4000:4000"], ["./src:/src"]]);
  assert.deepEqual([services["cache-1"].extends, services["cache-1"].image], [undefined, "redis:7"]);
  assert.match(text, /volumes: !override/);
  const second = await compose(
    { "a.yml": api, "more/b.yml": "services:\n  worker: { build: ./w, restart: always }" },
    "api",
    "-f",
    "a.yml",
    "-f",
    "more/b.yml",
  );
  assert.deepEqual(
    [second.services["worker-2"].extends, second.services["worker-2"].image],
    [undefined, "${COMPOSE_PROJECT_NAME}-worker"],
  );
});

test("the printed commands activate the service's profile", async () => {
  const { output } = await compose(
    "services:\n  api: { image: a, expose: [80], profiles: [back] }\n  x: { image: x, profiles: [other] }",
    "api",
  );
  assert.match(output, /x is not started[^]*--profile back up/);
});

test("an emulator is found by its Dockerfile, or by a variable that names it", async () => {
  const built = await compose(
    { "compose.yaml": `${api}  aws: { build: ./aws }`, "aws/Dockerfile": "FROM localstack/localstack" },
    "api",
  );
  assert.match(built.output, /replaces aws, on port 4566/);
  const named = await compose(
    "services:\n  api: { image: a, expose: [80], environment: [DYNAMO_URL=http://data:81] }\n  data: { image: d }",
    "api",
  );
  assert.match(named.output, /replaces data, on port 81/);
});

test("a service that waited for LocalStack still waits for its health, and for the tables of its scripts", async () => {
  const { services } = await compose(
    `${api}  job: { image: j, depends_on: { aws: { condition: service_healthy } } }
  aws: { image: localstack/localstack, volumes: ["./init:/etc/localstack/init/ready.d"] }`,
    "api",
  );
  assert.deepEqual(services.aws.depends_on["aws-others"], { condition: "service_healthy" });
  for (const name of ["job", "api-1"])
    assert.equal(services[name].depends_on["azimuth-tables"].condition, "service_completed_successfully");
});

test("only the load balancer has the service's names, ports and routing labels, and a sidecar joins an instance", async () => {
  const { services, output, text } = await compose(
    `services:
  api:
    { image: a, hostname: orders, ports: ["50051:50051", "3000:3000", "53:53/udp"], labels: [traefik.enable=true, team=a],
      healthcheck: { test: "curl -f http://localhost:3000/live" }, stop_signal: SIGQUIT, stop_grace_period: 1m30s }
  envoy: { image: envoy, network_mode: "service:api" }`,
    "api",
  );
  assert.deepEqual(
    [services.api.hostname, services.api.labels, services["api-1"].labels],
    ["orders", { "traefik.enable": "true" }, { team: "a" }],
  );
  assert.equal(text.match(/hostname: !reset/g)?.length, 3);
  assert.deepEqual(
    [services.api.command, services.envoy.network_mode],
    ["deploy/compose/load-balancer.ts --pass 50051", "service:api-1"],
  );
  assert.match(output, /port 50051 to api-1 alone[^]*port 53\/udp[^]*envoy now shares/);
  assert.partialDeepStrictEqual(readComposeService(services.azimuth.environment)?.service, {
    port: 3000,
    ready: "/live",
    stopSignal: "SIGQUIT",
    stopGraceMs: 90_000,
  });
});

const system = `services:
  api: { build: ., expose: [80], environment: { CART: "http://cart:8080" }, depends_on: { db: { condition: service_healthy } } }
  cart: { build: ./cart }
  stock-grpc: { build: ./stock, expose: [6001], healthcheck: { test: grpc_health_probe -addr=:6001 } }
  mail-worker: { build: ., depends_on: [kafka] }
  migrate: { build: ., command: alembic upgrade head }
  db: { image: "postgres:17" }
  kafka: { image: apache/kafka, ports: ["9092:9092"] }
  adminer: { image: adminer, ports: ["8081:8080"] }
`;

test("a service that is called gets a place, whatever its name suggests", async () => {
  for (const name of ["admin-api", "order-manager", "create-order", "docs"]) {
    const { services } = await compose(
      `services:
  api: { build: ., expose: [80], environment: { OTHER: "http://${name}:8080" }, depends_on: [db-init] }
  ${name}: { build: ./other }
  db-init: { build: . }
`,
      "api",
    );
    const { backends } = readComposeService(services.azimuth.environment)!.service;
    assert.deepEqual(
      backends?.map((each) => `${each.name} ${each.port}`),
      [`${name} 8080`],
    );
  }
});

test("every service gets a place or a reason, and an edited placement is followed", async () => {
  const { services, output, places } = await compose(system, "api");
  const placesIn = (own: typeof services) =>
    readComposeService(own.azimuth.environment)?.service.backends?.map(
      ({ name, protocol = "http", port, zones, failoverMs }) =>
        [name, protocol, port, zones, failoverMs].filter(Boolean).join(" "),
    );
  assert.deepEqual(placesIn(services), [
    "cart http 8080",
    "stock-grpc tcp 6001 az-2 5000",
    "mail-worker none",
    "db tcp 5432 az-2 5000",
    "kafka none az-2",
  ]);
  assert.match(output, /migrate is in no zone, because it looks like a job[^]*adminer is in no zone/);
  assert.deepEqual(
    [services["cart-3"].tmpfs, services.db.depends_on["db-1"]],
    [["/.azimuth/az-3/cart@az-3"], { condition: "service_healthy" }],
  );
  const changed = places
    .replace(/cart: .*/, "cart: { zones: [] }")
    .replace(/db: .*/, "db: { protocol: tcp, port: 5432, zones: [az-3] }");
  const edited = await compose({ "compose.yaml": system, "compose.azimuth.zones.yaml": changed }, "api");
  assert.deepEqual([edited.services.cart, placesIn(edited.services)?.[2]], [undefined, "db tcp 5432 az-3"]);
});

test("with --single-process one container is the endpoint, the cluster and the console", async () => {
  const { services } = await compose(project, "web", "--single-process");
  assert.deepEqual(
    Object.keys(services).filter((name) => /^(node|router)-|console/.test(name)),
    [],
  );
  assert.deepEqual(
    [services.store.command, services.store.networks.azimuth],
    [["--port=8001", "--console-port=8080"], { aliases: ["azimuth-console"] }],
  );
});

const site = `${api}  site: { image: nginx, ports: ["\${SITE}:80"] }`;

test("a variable of .env may refer to one that refers to another", async () => {
  const { output } = await compose({ "compose.yaml": site, ".env": "WEB=8080\nTOP=${WEB}\nSITE=${TOP}" }, "api");
  assert.match(output, /console will be at http:\/\/127.0.0.1:8090/);
});

test("the files of --env-file replace .env, in their order, and the printed commands name them", async () => {
  const files = { "compose.yaml": site, ".env": "SITE=1", "a.env": "SITE=2\nWEB=8080", "b.env": "SITE=${WEB}" };
  const { output } = await compose(files, "api", "--env-file", "a.env", "--env-file", "b.env");
  assert.match(output, /127.0.0.1:8090[^]*--env-file a.env --env-file b.env up/);
  assert.match((await compose(files, "api", "--env-file", "c.env")).output, /there is no file c.env/);
});

test("Docker rotates the logs of all Azimuth's containers, and the project's services keep their own setting", async () => {
  const scripts = "volumes: [./init:/etc/localstack/init/ready.d]";
  const localStack = project.replace("amazon/dynamodb-local:2.5.2", `localstack/localstack\n    ${scripts}`);
  for (const [file, ...words] of [[project], [project, "--single-process"], [localStack]] as const) {
    const { services, output } = await compose(file, "web", ...words);
    assert.ok(services, output);
    for (const [name, { image, logging }] of Object.entries<{ image?: string; logging?: { options: object } }>(
      services,
    )) {
      assert.deepEqual(
        logging?.options,
        image === "azimuth" ? { "max-size": "10m", "max-file": "2" } : undefined,
        name,
      );
    }
  }
});

test("the instances' HTTPS passes the agent's proxy, except within the project or with a proxy of their own", async () => {
  const { services } = await compose(project, "web");
  const { environment, volumes } = services["web-2"];
  assert.match(services["container-agent"].command, / --watch instance-1 --watch instance-2 --watch instance-3$/);
  assert.equal(environment.NODE_USE_ENV_PROXY, "1");
  assert.deepEqual([environment.HTTPS_PROXY, environment.HTTP_PROXY], ["http://container-agent:7501", undefined]);
  assert.match(environment.NO_PROXY, /^localhost,.*,www,.*,queue,ddb$/);
  assert.deepEqual([environment.AWS_CONFIG_FILE, volumes], [undefined, undefined]);
  const own = await compose(project.replace("AWS_ACCESS_KEY_ID=made-up", "https_proxy=http://own:3128"), "web");
  assert.equal(own.services["web-2"].environment.HTTPS_PROXY, undefined);
});

test("a store gets empty volumes in place of those that only it writes", async () => {
  const { services, output } = await compose(
    `services:
  api: { build: ., expose: [80], volumes: ["modules:/app/node_modules", "socket:/run/db"] }
  db:
    image: postgres:18
    volumes: ["rows:/var/lib/postgresql", "socket:/run/postgresql", "keys:/keys:ro", "./init:/init", /anonymous]
  cache: { image: redis, volumes: [{ type: volume, source: cached, target: /data }] }
  old: { image: postgres:16, volumes: ["./pgdata:/var/lib/postgresql/data", "./a.conf:/data/a.conf"] }`,
    "api",
  );
  assert.deepEqual(
    ["api-1", "db-1", "cache-1", "old-1"].map((name) => services[name].volumes),
    [
      undefined,
      ["azimuth-own-rows:/var/lib/postgresql"],
      ["azimuth-own-cached:/data"],
      ["azimuth-own-old-var-lib-postgresql-data:/var/lib/postgresql/data"],
    ],
  );
  assert.match(output, /db starts with an empty volume in place of rows\./);
});

test("a store gets an empty data directory although a backup service mounts its volume", async () => {
  const { services } = await compose(
    `services:
  api: { build: ., expose: [80], depends_on: [db] }
  db: { image: postgres:18, volumes: ["rows:/var/lib/postgresql", "wal:/wal"] }
  backup: { image: busybox, command: tar c /rows, volumes: ["rows:/rows:ro"] }
  restore: { image: busybox, profiles: [rare], volumes: ["wal:/wal"] }`,
    "api",
  );
  assert.deepEqual(services["db-1"].volumes, ["azimuth-own-rows:/var/lib/postgresql", "azimuth-own-wal:/wal"]);
  assert.doesNotMatch(JSON.stringify([services.backup, services["backup-1"]]), /azimuth-own/);
});

test("an application gets empty data volumes, which every service that mounted the originals shares", async () => {
  const { services, text, output } = await compose(
    `services:
  api: { build: ., expose: [80], volumes: ["uploads:/app/uploads:z", "~/.aws:/root/.aws"] }
  files: { image: nginx, volumes: [{ type: volume, source: uploads, target: /srv, read_only: true }] }
  seed: { build: ., profiles: [setup], volumes: ["uploads:/out", "dumps:/dumps"] }
  aws: { image: localstack/localstack, volumes: ["./volume:/var/lib/localstack", "./init:/etc/localstack/init"] }`,
    "api",
  );
  assert.deepEqual(
    ["api-1", "api-3", "files", "seed", "aws-others"].map((name) => services[name]?.volumes),
    [
      ["azimuth-own-uploads:/app/uploads:z", "azimuth-aws:/azimuth-aws:ro"],
      ["azimuth-own-uploads:/app/uploads:z", "azimuth-aws:/azimuth-aws:ro"],
      ["azimuth-own-uploads:/srv:ro"],
      ["azimuth-own-uploads:/out"],
      ["azimuth-own-aws-var-lib-localstack:/var/lib/localstack"],
    ],
  );
  assert.match(text, /^ {2}azimuth-own-uploads: /m);
  assert.match(output, /api, files and seed start with an empty volume in place of uploads\./);
  assert.deepEqual(output.match(/A drill can change.*?\. /g), ["A drill can change what seed keeps in dumps. "]);
});

test("an application keeps the mounts that it may need to start, and a warning names the writable ones", async () => {
  const { text, output } = await compose(
    `services:
  api:
    build: .
    expose: [80]
    volumes:
      - ./src:/app/src
      - ./data:/data
      - ./config:/config:ro
      - modules:/app/node_modules
      - maven:/root/.m2
      - synced:/code
      - bound:/lib/own
      - { type: volume, source: parts, target: /part, volume: { subpath: one } }
      - /var/run/docker.sock:/var/run/docker.sock
volumes:
  synced: { external: true }
  bound: { driver_opts: { type: none, o: bind, device: ./lib } }`,
    "api",
  );
  assert.doesNotMatch(text, /azimuth-own/);
  assert.match(output, /A drill can change what api keeps in .\/src, .\/data, synced, bound and parts\./);
});

test("a store in no zone gets empty volumes too, but a job with its image does not", async () => {
  const { services, output } = await compose(
    `services:
  api: { build: ., expose: [80], depends_on: [db] }
  db: { image: postgres:18, volumes: ["rows:/var/lib/postgresql"] }
  exporter: { image: postgres-exporter, network_mode: "service:db" }
  seed: { image: postgres:18, command: psql -f /dumps/all.sql, depends_on: [db], volumes: ["dumps:/dumps"] }`,
    "api",
  );
  assert.match(output, /db starts with an empty volume in place of rows\..*db is in no zone/s);
  assert.deepEqual([services.db.volumes, services.seed], [["azimuth-own-rows:/var/lib/postgresql"], undefined]);
});

test("a mount of volumes_from counts as the service's own", async () => {
  const { services, output } = await compose(
    `services:
  api: { build: ., expose: [80], depends_on: [db], volumes_from: [files, "container:old"] }
  files: { image: busybox, command: "true", volumes: ["uploads:/uploads", "./media:/media"] }
  db: { image: mysql:8, volumes_from: [rows] }
  rows: { image: busybox, command: "true", volumes: ["./mysql:/var/lib/mysql"] }
  backup: { image: busybox, profiles: [rare], volumes_from: ["rows:ro"], volumes: ["./saved:/saved"] }`,
    "api",
  );
  const rows = "azimuth-own-rows-var-lib-mysql:/var/lib/mysql";
  assert.deepEqual(
    ["api-1", "db-1", "rows", "backup"].map((name) => services[name].volumes),
    [["azimuth-own-uploads:/uploads"], [rows], [rows], [`${rows}:ro`]],
  );
  assert.match(output, /keeps? in .\/media.*keeps in the volumes of old\..*backup keeps in .\/saved\./s);
});

test("a store's setup jobs share its empty volume, and a warning names where they could save it", async () => {
  const { services, output } = await compose(
    `services:
  api: { build: ., expose: [80], depends_on: [db, cache] }
  db: { image: postgres:18, volumes: ["pg:/var/lib/postgresql"] }
  restore: { image: alpine, profiles: [setup], volumes: ["pg:/pg", "./backup:/backup"] }
  save: { image: alpine, profiles: [setup], volumes: ["pg:/pg:ro", "./backup:/backup"] }
  cache: { image: redis, volumes: ["./redis:/data"], depends_on: { own: { condition: service_completed_successfully } } }
  own: { image: busybox, command: chown -R 1001 /d, volumes: ["./redis:/d"] }`,
    "api",
  );
  assert.deepEqual(
    ["restore", "save", "own", "cache-1"].map((name) => services[name]?.volumes),
    [["azimuth-own-pg:/pg"], undefined, ["azimuth-own-cache-data:/d"], ["azimuth-own-cache-data:/data"]],
  );
  assert.match(output, /A drill can change what restore keeps in .\/backup\./);
});

test("a store keeps the mounts that it needs to start, but not an external data directory", async () => {
  const { services, output } = await compose(
    `services:
  api: { build: ., expose: [80] }
  db: { image: postgres:18, volumes: ["init:/docker-entrypoint-initdb.d"] }
  mongo: { image: mongo:7, command: --logpath /data/db/a.log, volumes: ["documents:/data/db", "key:/keys"] }
  cache: { image: redis, command: redis-server /data/redis.conf, volumes: ["./redis:/data"] }
volumes: { documents: { external: true }, key: { external: true } }`,
    "api",
  );
  assert.deepEqual(
    ["db-1", "mongo-1", "cache-1"].map((name) => services[name].volumes),
    [undefined, ["azimuth-own-documents:/data/db"], undefined],
  );
  assert.match(output, /mongo keeps in key\..*cache keeps in .\/redis\./s);
});

test("a folder at a store's usual data directory, or at PGDATA, gets an empty volume", async () => {
  const { output } = await compose(
    `services:
  api: { build: ., expose: [80] }
  db: { image: postgres:18, environment: { PGDATA: /pg/rows }, volumes: ["./db:/pg"] }
  search: { image: elasticsearch:8.15.0, volumes: ["./search:/usr/share/elasticsearch/data"] }
  queue: { image: rabbitmq, volumes: ["./queue:/var/lib/rabbitmq/mnesia"] }`,
    "api",
  );
  for (const name of ["db", "search", "queue"])
    assert.ok(output.includes(`${name} starts with an empty volume in place of ./${name}.`), output);
});

test("the warning names a writable file whose format may hold data", async () => {
  const volumes = `["./db.json:/db.json", "./a.yaml:/a.yaml", "./b.xml:/b.xml", "./c.json:/c.json:ro"]`;
  const { output } = await compose(`services:\n  api: { build: ., expose: [80], volumes: ${volumes} }`, "api");
  assert.match(output, /A drill can change what api keeps in \.\/db\.json, \.\/a\.yaml and \.\/b\.xml\./);
});

test("the messages name each mount of data once, even under /etc, and leave out code and packages", async () => {
  const volumes = `[".:/app", "./package.json:/app/package.json", "modules:/app/node_modules", "./a.sqlite:/a.sqlite",
    "state:/etc/app/data", "sites:/sites", "logs:/logs"]`;
  const { output } = await compose(
    `services:
  api: { build: ., expose: [80], volumes: ${volumes} }
  worker: { build: ., command: node worker.js, volumes: ${volumes} }`,
    "api",
  );
  assert.deepEqual(output.match(/(api|worker)( and \w+)? (starts? with|keeps? in) .*?\.(?=\s)/g), [
    "api and worker start with empty volumes in place of sites and logs.",
    "api and worker keep in the project's folder, ./a.sqlite and state.",
  ]);
});

test("instances that mount the user's AWS files read those that the agent generates from them", async () => {
  const withVolume = (volume: string) =>
    compose(project.replace("build: .", `build: .\n    volumes: ["${volume}"]`), "web");
  for (const [source, file] of [
    ["~/.aws", ""],
    ["${HOME}/.aws/", ""],
    ["$HOME/.aws/credentials", "/credentials"],
  ]) {
    const { services, text } = await withVolume(`${source}:/root/.aws${file}:ro`);
    assert.deepEqual(services["container-agent"].volumes, [
      "azimuth-aws:/azimuth-aws",
      `${source}:/own/.aws${file}:ro`,
    ]);
    assert.equal(services["web-2"].environment.AWS_SHARED_CREDENTIALS_FILE, "/azimuth-aws/credentials");
    assert.ok(services["web-2"].volumes.includes("azimuth-aws:/azimuth-aws:ro"));
    assert.match(text, /^volumes:\n(.*\n)* {2}azimuth-aws: /m);
  }
  assert.equal((await withVolume("./.aws:/root/.aws")).services["container-agent"].volumes, undefined);
});
