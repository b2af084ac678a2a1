// The container agent. The instances of a service join its PID namespace, so it can signal them (containers.ts), and
// they use it as their DynamoDB endpoint. It passes each connection to the relay of that instance in the process that
// holds the claim (agent-api.ts), or else straight to the cluster. It has no access to Docker.
//   node deploy/compose/agent.ts --listen 0.0.0.0:7500 --port 8000 --to balancer:8000
//     [--hold INSTANCE]… [--watch INSTANCE]…
import { lookup } from "node:dns/promises";
import { connect, createServer as createTcpServer, type Socket } from "node:net";
import { json } from "node:stream/consumers";
import { parseFlags, parseListen, wholeNumber } from "@azimuth/foundation/flags.ts";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createServer } from "@azimuth/foundation/real-http.ts";
import { listedHosts } from "@azimuth/harness/guard/proxy-settings.ts";
import { joinSockets, listen, socketOptions } from "@azimuth/harness/guard/real-listeners.ts";
import { failure } from "@azimuth/operator/http.ts";
import { agentAwsFolders, agentProxyPort } from "@azimuth/zonal-service/containers/protocol.ts";
import { placeInstances } from "@azimuth/zonal-service/instances/placement.ts";
import { AgentApi } from "./agent-api.ts";
import { createAgentProxy, shareAwsFiles } from "./agent-guard.ts";
import { Containers } from "./containers.ts";
import { DirectConnections } from "./direct-connections.ts";
import { markReady, runMain, say } from "./main.ts";
import { createProcessTable } from "./process-table.ts";

const bodyBytesMax = 10_000;
/** The kernel takes some milliseconds to list the connections of one container. */
const checkEveryMs = 1_000;

export function parseAgentFlags(words: readonly string[]) {
  const required = { kind: "text", required: true } as const;
  const list = { kind: "list" } as const;
  const flags = parseFlags({ listen: required, port: required, to: required, hold: list, watch: list }, words, {});
  return {
    api: parseListen("listen", flags.listen),
    port: wholeNumber("port", flags.port, 1, 65_535),
    cluster: parseListen("to", flags.to),
    held: flags.hold.length > 0 ? flags.hold : placeInstances([""], "").map(({ name }) => name),
    watched: flags.watch,
  };
}

if (import.meta.main)
  await runMain("agent", async () => {
    const { api: address, port, cluster, held, watched } = parseAgentFlags(process.argv.slice(2));
    const clock = createRealClock();
    const containers = new Containers(clock, createProcessTable(), held);
    const nameBySocket = new Map<Socket, string | undefined>();
    const disconnect = (name: string): void => {
      for (const [socket, own] of nameBySocket) if (own === name) socket.destroy();
    };
    const lookUp = async (host: string) =>
      (await lookup(host, { all: true }).catch(() => [])).map((each) => each.address);
    const connections = new DirectConnections({ containers, watched, allowedHosts: listedHosts(process.env), lookUp });
    const api = new AgentApi({ clock, containers, connections, disconnect });
    if (watched.length > 0) clock.every(checkEveryMs, () => void connections.check(api.confined));
    shareAwsFiles(agentAwsFolders, process.env);
    const nameAt = (client: string): string | undefined => containers.runAt(client)?.name;
    const hasJoined = (client: string): boolean => containers.hasAddress(client);
    await listen(createAgentProxy({ api, nameAt, hasJoined, say }, process.env), "0.0.0.0", agentProxyPort);
    await listen(
      createTcpServer(socketOptions, (client) => {
        const name = nameAt(client.remoteAddress ?? "");
        const { host, relayPorts = {} } = api.holder ?? {};
        const relayPort = name !== undefined && Object.hasOwn(relayPorts, name) ? relayPorts[name] : undefined;
        nameBySocket.set(
          client.once("close", () => nameBySocket.delete(client)),
          name,
        );
        joinSockets(client, connect({ ...socketOptions, ...(relayPort ? { host, port: relayPort } : cluster) }));
      }),
      "0.0.0.0",
      port,
    );
    await listen(
      createServer({}, async (request, response) => {
        const { url = "", method, headers, socket } = request;
        const isReadable = method === "POST" && Number(headers["content-length"]) <= bodyBytesMax;
        const body = isReadable ? await json(request).catch(() => undefined) : undefined;
        // A web page on the host could reach a container's address.
        const reply =
          headers.origin === undefined
            ? api.serve(url, body, socket.remoteAddress ?? "")
            : failure(403, "Requests from web pages are rejected.");
        response.writeHead(reply.status, { "content-type": "application/json" }).end(JSON.stringify(reply.body));
      }),
      address.host,
      address.port,
    );
    markReady();
  });
