// Compares `azimuth compose` with `docker compose config`, which needs no engine, on generated projects. The loader must
// see the variables that Compose sees, and Compose must resolve an instance to the service that it copies.
// AZIMUTH_SEEDS sets the number of projects, and AZIMUTH_SEED the first.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { readProject } from "../src/compose/project/read-project.ts";
import { composeIn, withFiles } from "./compose-folder.ts";
import { generateProject } from "./compose-generator.ts";

const { PATH, HOME, DOCKER_COMPOSE, AZIMUTH_SEED = "1", AZIMUTH_SEEDS = "30" } = process.env;
const run = ([program = "", ...words]: readonly string[], cwd?: string, variables = {}) =>
  spawnSync(program, words, { cwd, env: { PATH, HOME, ...variables }, encoding: "utf8" });
const compose = DOCKER_COMPOSE === undefined ? ["docker", "compose"] : [DOCKER_COMPOSE];
const skip = run([...compose, "version"]).status !== 0 && "it needs `docker compose`, or its program in DOCKER_COMPOSE";

function servicesOf(folder: string, files: readonly string[], variables = {}) {
  const { status, stdout, stderr } = run(
    [...compose, ...files.flatMap((file) => ["-f", file]), "config", "--format", "json"],
    folder,
    variables,
  );
  assert.equal(status, 0, stderr);
  return JSON.parse(stdout.replaceAll("$$", "$")).services;
}

function without(fields: object | undefined, names: RegExp): object {
  return Object.fromEntries(
    Object.entries(fields ?? {}).filter(([name, value]) => !names.test(name) && (value ?? null) !== null),
  );
}

for (let seed = Number(AZIMUTH_SEED); seed < Number(AZIMUTH_SEED) + Number(AZIMUTH_SEEDS); seed++) {
  test(`the project of AZIMUTH_SEED=${seed} means the same as in Compose`, { skip }, () =>
    withFiles(generateProject(createSeededRandom(seed)), async (folder) => {
      const { api } = servicesOf(folder, []);
      const { services, files, included } = readProject(folder, {
        given: [],
        envFiles: [],
        environment: {},
        output: "",
      });
      const added = /^(AWS_|AZIMUTH_|NODE_USE_ENV_PROXY$|(HTTPS|NO)_PROXY$|(https|no)_proxy$)/;
      assert.deepEqual(without(services.get("api")?.environment, added), without(api.environment, added));
      const { code, output } = await composeIn(folder, ["api", "--single-process"]);
      assert.equal(code, 0, output);
      // The user sets each secret that the command names.
      const asked = included.filter(({ name, folder: at }) =>
        output.includes(`${name} of the project in ${at}: set ${name} `),
      );
      const secrets = Object.fromEntries(asked.map(({ name, text }) => [name, text]));
      const instance = servicesOf(folder, [...files, "compose.azimuth.yaml"], secrets)["api-1"];
      const kept = (service: typeof api) => ({
        ...without(service, /^(pid|tmpfs|restart|depends_on|healthcheck)$/),
        environment: without(service.environment, added),
        networks: Object.keys(service.networks).filter((name) => name !== "azimuth"),
        deploy: service.deploy?.resources,
      });
      assert.deepEqual(kept(instance), kept(api));
      assert.deepEqual(
        [instance.restart, instance.deploy?.restart_policy, instance.deploy?.replicas ?? 1],
        ["unless-stopped", undefined, 1],
      );
    }),
  );
}

test(
  "Compose accepts the override file of a whole system, and has as many containers as the command says",
  { skip },
  async () => {
    const system = `services:
  api: { build: ., expose: [80], environment: [CART=http://cart:81], depends_on: { aws: { condition: service_healthy } } }
  cart: { build: ., depends_on: [db, files] }
  mail: { build: ., depends_on: [aws], deploy: { replicas: 2, restart_policy: { condition: on-failure } } }
  spare: { build: ., scale: 0 }
  fill: { image: amazon/aws-cli, depends_on: [aws], scale: 2 }
  db: { image: postgres }
  files: { image: minio/minio }
  aws: { image: localstack/localstack, volumes: ["./init:/etc/localstack/init/ready.d"] }`;
    for (const flags of [[], ["--single-process"]])
      await withFiles({ "compose.yaml": system }, async (folder) => {
        const { output } = await composeIn(folder, ["api", ...flags]);
        const services = servicesOf(folder, ["compose.yaml", "compose.azimuth.yaml"]);
        const count = Object.keys(services).reduce(
          (sum, name) => sum + (services[name].scale ?? services[name].deploy?.replicas ?? 1),
          0,
        );
        assert.match(output, new RegExp(`will have ${count} containers instead of 9\\.`));
        assert.equal(services.mail.deploy.restart_policy, undefined);
      });
  },
);
