// Runs the experiments with the shop, faults from Docker, an exercise, a script, and `azimuth compose` on a user's project.
//   node scripts/run.cjs test/compose/check-experiments.ts      needs Compose 2, and the images of .ci/containers
import assert from "node:assert/strict";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ClusterNow } from "@azimuth/console/cluster-watch.ts";
import type { DrillVerdict } from "@azimuth/drills/judge/drill-verdict.ts";
import { root } from "../../scripts/source-files.ts";
import { eventually } from "../wait.ts";
import { withProject, type Project } from "./project.ts";
import { blockOf, folderWith, owner } from "./user-folder.ts";

await checkShop(folderWith("clone", ["docker-compose.yml"], root));
await checkOwnProject("single", "--single-process");
if (process.env["AZIMUTH_CONTAINER_TESTS"] !== "short") await checkOwnProject("own", "");
process.stdout.write("the experiments work\n");

function checkShop(folder: string): Promise<void> {
  const down = "docker compose --profile shop down --volumes --timeout 0";
  // A slow machine cannot sustain the default rate.
  const file = join(folder, "docker-compose.yml");
  writeFileSync(file, readFileSync(file, "utf8").replace("    traffic:\n", "$&      rate: 12\n"));
  return withProject({ name: "azimuth-shop-check", folder, down }, async (project) => {
    // The images are built already, and the engine may have no network.
    const [up = ""] = blockOf("docs/guides/compose.md", "--profile shop up").replaceAll(" --build", "").split("\n");
    const drill = "docker compose run --rm azimuth drill run zone-loses-power";
    await project.run(up);
    assert.equal((await fetch(`http://127.0.0.1:${project.ports["AZIMUTH_SHOP_PORT"]}/products`)).status, 200);
    assert.match(await project.run("docker compose run --rm azimuth env"), /AWS_ACCESS_KEY_ID='AKIAAZIMUTHCOMPOSE00'/);
    await project.run(drill);
    // The causes are ordered by their counts, and that of the failover's failed calls depends on the machine.
    assert.ok(causesOf(reportIn(folder, "zone-loses-power")).includes("dead instance"));

    const zone = blockOf("docs/guides/compose.md", "docker compose kill").replace("sleep 10", "sleep 5");
    let faults: Promise<string> | undefined;
    let interruption: Promise<string> | undefined;
    // The observation ends when the zone is back, however long that takes on this machine.
    await project.run(
      "docker compose run --rm --name azimuth-observer azimuth drill observe --for 10min",
      0,
      (output) => {
        if (output.includes("Observing")) faults ??= project.run(zone);
        // That line appears as soon as one process of the zone is back.
        if (output.includes("Ended: az-2"))
          interruption ??= faults?.then(() => project.run(`${up} && docker kill --signal INT azimuth-observer`));
      },
    );
    await Promise.all([faults, interruption]);
    const observed = reportIn(folder, "observe").users?.causes.map(({ message }) => message) ?? [];
    assert.match(observed.join("\n"), /^instance-2 was killed/m);

    await project.run(`SHOP_FLAW=write-behind ${up}`);
    // At a lower rate, the instance might hold no order when it is killed.
    const lost = await project.run(`${drill} --rate 30`, 1);
    assert.match(lost, /by instance-2 within .* before it was killed/);
    await checkKillByHand(project);
    await checkExercise(project);
    await checkScript(project, folder);
  });
}

/** Without a drill, a fault reaches the instance of its zone, and the console shows its users. */
async function checkKillByHand({ run, consoleUrl }: Project): Promise<void> {
  const untilShown = (what: string, holds: (service: NonNullable<ClusterNow["service"]>) => boolean) =>
    eventually(
      async () => {
        const { service } = (await (await fetch(`${consoleUrl}/api/now`)).json()) as ClusterNow;
        assert.ok(
          service !== undefined && holds(service),
          `the console never showed ${what}: ${JSON.stringify(service)}`,
        );
      },
      { pollMs: 500 },
    );
  await untilShown("users", ({ seconds }) => (seconds.at(-1)?.from ?? 0) > Date.now() - 2_500);
  const killedAt = Date.now();
  await run("docker compose run --rm azimuth kill az-3");
  // Requests fail only until the load balancer removes the instance, which can be before the command has ended.
  await untilShown(
    "the loss",
    ({ members, seconds }) =>
      members[2]?.state === "killed" && seconds.some(({ from, failed }) => from + 1_000 > killedAt && failed > 0),
  );
  await run("docker compose run --rm azimuth restart az-3");
  await untilShown("the recovery", ({ members }) => members.every(({ state }) => state === "running"));
}

/** The image has all that a student's program needs. */
async function checkExercise({ run }: Project): Promise<void> {
  const [begin = "", check = ""] = blockOf("docs/guides/teaching.md", "docker compose").split("\n");
  assert.doesNotMatch(await run(begin), /npm install/);
  assert.match(await run(check, 1), /^FAILED +A payment moves the money once[^]*attempt 1: applied, response lost/m);
}

/** The script is in the mounted folder, which has no SDK. */
async function checkScript({ run }: Project, folder: string): Promise<void> {
  await run("docker compose run --rm azimuth simulate contention --copy");
  const load = { script: "contention.mjs", rate: 20, params: { shards: 2 } };
  writeFileSync(join(folder, "short.yaml"), JSON.stringify({ name: "short", load, steady: "2s", recovery: "0s" }));
  await run("docker compose run --rm azimuth simulate short.yaml --repeat 1 --requests");
  assert.match(
    readFileSync(join(folder, "drill-reports", "short.requests.csv"), "utf8"),
    /,true,1,TransactWriteItems,/,
  );
}

function checkOwnProject(name: string, flags: string): Promise<void> {
  const folder = folderWith(name, ["compose.yaml", "api.mjs", "table.json"], join(import.meta.dirname, "project"));
  const down = "docker compose -f compose.yaml -f compose.azimuth.yaml down --volumes --timeout 0";
  return withProject({ name: `azimuth-${name}-check`, folder, down }, async ({ run }) => {
    const printed =
      await run(`docker run --rm --user 0 -v "\${PWD}:/work" azimuth compose api --ready /health --tables table.json \
      --request 'PUT /orders/{id}' --verify 'GET /orders/{id}' --rate 10 --zone cache=az-2 ${flags}`);
    assert.equal(statSync(join(folder, "compose.azimuth.yaml")).uid, owner);
    const [up = "", drill = "", stop = ""] = printed.match(/docker compose .*/g) ?? [];
    assert.ok(down.startsWith(`${stop} `), stop);
    await run(up);
    assert.match(drill, / drill all$/);
    await run(drill.replace(/all$/, "run zone-loses-power --time-scale 0.6"), 1);
    const report = reportIn(folder, "zone-loses-power");
    assert.equal(causesOf(report)[0], "dead dependency");
    // The endpoint in the service's code has led through the relays.
    assert.deepEqual(
      report.users?.zones.filter(({ attempts }) => attempts === 0).map(({ name }) => name),
      ["cache@az-2"],
    );
  });
}

function reportIn(folder: string, name: string): DrillVerdict {
  const path = join(folder, "drill-reports", `${name}.json`);
  assert.equal(statSync(path).uid, owner);
  return JSON.parse(readFileSync(path, "utf8")) as DrillVerdict;
}

function causesOf({ users }: DrillVerdict): readonly string[] {
  return users?.causes.map(({ cause }) => cause) ?? [];
}
