// The load balancer of a Compose service. It has the name and the port of the service that it replaces, and keeps the
// experiment running between drills (standing-service.ts). While a drill holds the containers, it passes its
// connections on to the drill's load balancer. It is ready when all instances have been, and then also runs the
// drills that the console orders (drill-runner.ts). The service's other ports, --pass, lead to its first instance.
import { connect, createServer } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import { readComposeService } from "@azimuth/cli/compose/compose-service.ts";
import { scenarioTitle } from "@azimuth/cli/drills/drill-files.ts";
import { withConsoleLogin } from "@azimuth/cli/where.ts";
import { scenariosOf } from "@azimuth/drills/spec/scenarios.ts";
import { parseFlags, wholeNumber } from "@azimuth/foundation/flags.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import { joinSockets, listen, socketOptions } from "@azimuth/harness/guard/real-listeners.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import type { Holder } from "@azimuth/zonal-service/containers/protocol.ts";
import { openContainerDeployment } from "@azimuth/zonal-service/real-deployment.ts";
import { ServiceError } from "@azimuth/zonal-service/spec.ts";
import { startDrillCommand } from "./drill-command.ts";
import { DrillRunner } from "./drill-runner.ts";
import { markReady, runMain, say } from "./main.ts";
import { readSetting } from "./read-setting.ts";
import { runStandingService } from "./standing-service.ts";

const pollMs = 200;
const retryMs = 1_000;
const orderPollMs = 500;
const consoleMs = 3_000;
/** The timeout of a request that the console passes on to the cluster. */
const clusterMs = 30_000;
/** A service that has never been ready gets this long, in which another container may create its tables. */
const firstStartMsMax = 60_000;

await runMain("load balancer", async () => {
  const { env: environment } = process;
  const composed = readComposeService(environment);
  if (composed === undefined) throw new Error("AZIMUTH_COMPOSE_SERVICE and AZIMUTH_CONTAINER_AGENT must be set.");
  const { AZIMUTH_CONSOLE: console = "", AWS_ENDPOINT_URL_DYNAMODB: endpoint = "" } = environment;
  const [clock, random] = [createRealClock(), createRealRandom()];
  const fetchJson = withConsoleLogin(createFetchJson(), console, environment);
  // Without traffic, nothing repeats the service's calls between drills.
  const outside = composed.traffic && new OutsideHosts();
  const own = {
    clock,
    random,
    target: { endpoint },
    outside,
    folder: "/",
    environment,
    commandEnvironment: environment,
  };
  let destination: { readonly host: string; readonly port: number } | undefined;
  await listen(
    createServer(socketOptions, (client) =>
      destination === undefined ? client.destroy() : joinSockets(client, connect({ ...socketOptions, ...destination })),
    ),
    "0.0.0.0",
    composed.service.port ?? 0,
  );
  for (const text of parseFlags({ pass: { kind: "list" } }, process.argv.slice(2), {}).pass) {
    const first = {
      ...socketOptions,
      host: `${composed.service.compose}-1`,
      port: wholeNumber("pass", text, 1, 65_535),
    };
    await listen(
      createServer(socketOptions, (client) => joinSockets(client, connect(first))),
      "0.0.0.0",
      first.port,
    );
  }
  const callConsole = (path: string, body: object) =>
    fetchJson(`${console}/api/${path}`, {
      method: "POST",
      body,
      keepAlive: true,
      timeoutMs: path === "requests" || path === "heal" ? clusterMs : consoleMs,
    });
  const readHolder = async () => (await composed.call("/holder", {}))?.body as Partial<Holder> | undefined;
  let ending = new Ending();
  let restart: PromiseWithResolvers<void> | undefined;
  const scenarios = scenariosOf(composed.service).map((each) => ({ name: each.name, title: scenarioTitle(each) }));
  const runner = new DrillRunner(
    {
      callConsole,
      start: (command) => startDrillCommand(environment, command),
      restartInstances() {
        ending.end();
        return (restart ??= Promise.withResolvers()).promise;
      },
      async releaseContainers() {
        const holder = await readHolder();
        if (holder?.kind === "drill") await composed.call("/release", { id: holder.id });
      },
    },
    { service: composed.service.compose ?? "", scenarios },
    readSetting(environment["AZIMUTH_COMPOSE_SETTING"]),
  );
  let lastFailure: string | undefined;
  let giveUpAt = clock.now() + firstStartMsMax;
  void (async () => {
    for (; ; await wait(orderPollMs)) {
      if (giveUpAt === Infinity) await runner.poll().catch((error: Error) => say(error.message));
    }
  })();
  for (; ; await wait(pollMs)) {
    const holder = await readHolder();
    destination = holder?.host === undefined ? undefined : { host: holder.host, port: holder.balancerPort ?? 0 };
    if (holder === undefined || destination !== undefined) continue;
    const restarting = restart;
    [restart, ending] = [undefined, new Ending()];
    const access = { ...composed, kind: "load balancer" } as const;
    await runStandingService(
      {
        clock,
        ending,
        seed: random.integer(2 ** 31),
        report: say,
        open: (request) => openContainerDeployment(own, access, { ...request, isRestart: restarting !== undefined }),
        callConsole: (body) => callConsole("service", body),
        onReady(url) {
          destination = { host: "127.0.0.1", port: Number(new URL(url).port) };
          [giveUpAt, lastFailure] = [Infinity, undefined];
          markReady();
          restarting?.resolve();
        },
      },
      composed,
    ).catch(async (error: unknown) => {
      if (!(error instanceof ServiceError) || clock.now() > giveUpAt) throw error;
      if (error.message !== lastFailure) say(error.message);
      lastFailure = error.message;
      restarting?.reject(error);
      await wait(retryMs);
    });
    restarting?.reject(new Error("Another drill has taken the service's containers."));
  }
});
