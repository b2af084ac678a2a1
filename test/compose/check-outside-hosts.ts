// A Compose service's calls to a host outside the private networks are not repeated. That host is this process, at the
// gateway address of a Docker network with addresses that are reserved for documentation (RFC 5737).
//   .ci/containers test/compose/check-outside-hosts.ts
import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { eventually } from "../wait.ts";
import { withProject } from "./project.ts";
import { folderWith } from "./user-folder.ts";

const [network, host] = ["azimuth-outside-hosts", "203.0.113.1"];
const compose = "docker compose -f compose.yaml -f compose.azimuth.yaml";
const folder = folderWith("outside-hosts", ["table.json"], join(import.meta.dirname, "project"));
const down = `${compose} down --volumes --timeout 0; docker network rm ${network}`;
let connections = 0;

await withProject({ name: "azimuth-outside-hosts-check", folder, down }, async ({ run }) => {
  await run(`docker network create --subnet 203.0.113.0/24 --gateway ${host} ${network}`);
  const server = createServer((socket) => (connections++, socket.on("error", () => {}).unref())).unref();
  await once(server.listen(0, host), "listening");
  writeProject((server.address() as AddressInfo).port);
  await run(`docker run --rm --user 0 -v "\${PWD}:/work" azimuth compose api --single-process --tables table.json \
    --request 'PUT /orders/{id}' --rate 5`);
  const untilLogged = (service: string, text: RegExp) =>
    eventually(async () => assert.match(await run(`${compose} logs ${service}`), text), { pollMs: 1_000 });

  await run(`MAIL=fetch ${compose} up -d --wait`);
  await untilLogged("container-agent", /refused its connections to 203\.0\.113\.1/);
  assert.equal(connections, 0);

  const refusal = /instance-\d has connected to the outside host 203\.0\.113\.1, port \d+, without the proxy/;
  await run(`MAIL=socket ${compose} up -d --wait`);
  await untilLogged("api", refusal);
  await wait(1_000);
  const leaked = connections;
  assert.match(await run(`MAIL=socket ${compose} run --rm azimuth drill run zone-loses-power`, 2), refusal);
  await wait(3_000);
  assert.equal(connections, leaked);

  await run(`${compose} down --timeout 0`);
  await run(`MAIL=socket AZIMUTH_ALLOW_HOSTS=${host} ${compose} up -d --wait`);
  await eventually(async () => assert.ok(connections > leaked + 30));
  process.stdout.write(`${leaked} direct connections preceded the end of the traffic\n`);
});

function writeProject(port: number): void {
  writeFileSync(
    join(folder, "api.mjs"),
    `import { createServer } from "node:http";
    import { connect } from "node:net";
    createServer(({ method }, response) => {
      if (method === "PUT" && process.env.MAIL === "fetch") fetch("https://${host}:${port}").catch(() => {});
      if (method === "PUT" && process.env.MAIL === "socket") connect(${port}, "${host}").on("error", () => {});
      response.end();
    }).listen(3000);`,
  );
  const api = {
    image: "azimuth-shop",
    command: "node /shop/project/api.mjs",
    environment: { MAIL: "${MAIL:-}" },
    volumes: [".:/shop/project:ro"],
    ports: ["127.0.0.1:${API_PORT:-3000}:3000"],
  };
  writeFileSync(join(folder, "compose.yaml"), JSON.stringify({ services: { api } }));
}
