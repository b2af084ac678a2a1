// The load balancer of a Compose service. It has the name and the port of the service that it replaces, and keeps the
// experiment running between drills (standing-service.ts). While a drill holds the containers, it passes its
// connections on to the drill's load balancer. It is ready when all instances have been.
import { connect, createServer } from "node:net";
import { setTimeout as wait } from "node:timers/promises";
import { readComposeService } from "@azimuth/cli/compose/compose-service.ts";
import { withConsoleLogin } from "@azimuth/cli/where.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { joinSockets, listen, socketOptions } from "@azimuth/harness/guard/real-listeners.ts";
import { createFetchJson } from "@azimuth/operator/http-client.ts";
import type { Holder } from "@azimuth/zonal-service/containers/protocol.ts";
import { openContainerDeployment } from "@azimuth/zonal-service/real-deployment.ts";
import { ServiceError } from "@azimuth/zonal-service/spec.ts";
import { markReady, runMain, say } from "./main.ts";
import { runStandingService } from "./standing-service.ts";

const pollMs = 200;
const retryMs = 1_000;
const consoleMs = 3_000;
/** A service that has never been ready gets this long, in which another container may create its tables. */
const firstStartMsMax = 60_000;

await runMain("load balancer", async () => {
  const { env: environment } = process;
  const composed = readComposeService(environment);
  if (composed === undefined) throw new Error("AZIMUTH_COMPOSE_SERVICE and AZIMUTH_CONTAINER_AGENT must be set.");
  const { AZIMUTH_CONSOLE: console = "", AWS_ENDPOINT_URL_DYNAMODB: endpoint = "" } = environment;
  const [clock, random] = [createRealClock(), createRealRandom()];
  const fetchJson = withConsoleLogin(createFetchJson(), console, environment);
  const own = { clock, random, target: { endpoint }, folder: "/", environment, commandEnvironment: environment };
  let destination: { readonly host: string; readonly port: number } | undefined;
  await listen(createServer(socketOptions, (client) => (destination === undefined ? client.destroy()
    : joinSockets(client, connect({ ...socketOptions, ...destination })))), "0.0.0.0", composed.service.port ?? 0);
  let giveUpAt = clock.now() + firstStartMsMax;
  for (;; await wait(pollMs)) {
    const holder = (await composed.call("/holder", {}))?.body as Partial<Holder> | undefined;
    destination = holder?.host === undefined ? undefined : { host: holder.host, port: holder.balancerPort ?? 0 };
    if (holder === undefined || destination !== undefined) continue;
    await runStandingService({
      clock, seed: random.integer(2 ** 31), report: say,
      open: (request) => openContainerDeployment(own, { ...composed, kind: "load balancer", restarts: false }, request),
      callConsole: (body) =>
        fetchJson(`${console}/api/service`, { method: "POST", body, keepAlive: true, timeoutMs: consoleMs }),
      onReady(url) {
        destination = { host: "127.0.0.1", port: Number(new URL(url).port) };
        giveUpAt = Infinity;
        markReady();
      },
    }, composed).catch(async (error: unknown) => {
      if (!(error instanceof ServiceError) || clock.now() > giveUpAt) throw error;
      say(error.message);
      await wait(retryMs);
    });
  }
});
