// The DynamoDB endpoint of one instance. It names the instance in a header, records each call as the instance's SDK saw
// it, and sends it over the link to the region for which it is signed. Each connection of the SDK has its own
// connection to the cluster, so that faults on new connections and resets work as without a relay.
import type { Agent as HttpAgent, IncomingMessage, ServerResponse } from "node:http";
import { connect, createServer as createTcpServer, type Socket } from "node:net";
import { instanceHeader } from "@azimuth/faults/instance-header.ts";
import { Agent, createServer } from "@azimuth/foundation/real-http.ts";
import { serveOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import { joinSockets, listen, type Listener } from "@azimuth/harness/guard/real-listeners.ts";
import { missingServiceOf, type RequestHead } from "@azimuth/auth/requested-service.ts";
import type { DeploymentRequest } from "../deployment.ts";
import type { ServiceEvidence } from "../evidence.ts";
import type { Placement } from "../instances/placement.ts";
import { originHeader, type CallStacks } from "./call-stacks.ts";
import { ConnectionQueue } from "./real-connection-queue.ts";
import { watchAcceptQueue } from "./real-accept-queue.ts";
import { intercept } from "./real-interception.ts";
import { forward } from "./real-proxy.ts";

interface RelayOptions extends Pick<DeploymentRequest, "currentInterception"> {
  readonly listenHost: string;
  /**
   * True if the endpoint serves every user, because it verifies a secret key. The relay then does too, so that an SDK
   * that opens a connection for each call does not wait for lookups.
   */
  readonly isOpenToAll?: boolean;
  readonly stacks?: CallStacks;
  /** The port of the gateway for the AWS services that the cluster lacks. Without one, the cluster gets those calls. */
  readonly otherServicesPort?: number | undefined;
}

const signedRegion = /\/\d{8}\/([\w-]+)\/[\w-]+\/aws4_request/;
const errorType = /"__type"\s*:\s*"(?:[^"#]*#)?(\w+)/;
const writes = /^(Put|Update|Delete|BatchWrite)Item$|^TransactWrite|Execute/;
const writeBytesMax = 64 << 10;
const errorBytesMax = 1_000;
const invocationId = /^[!-~]{1,64}$/;
const http2Preface = "PRI ";
/** The queue of all relays, because their connections lead to one endpoint. */
const queue = new ConnectionQueue();

/** `linkPortByRegion` has the port of the instance's link to each region. */
export function openRelay(
  evidence: ServiceEvidence,
  instance: Placement,
  linkPortByRegion: ReadonlyMap<string, number>,
  { listenHost, isOpenToAll, stacks, currentInterception, otherServicesPort }: RelayOptions,
): Promise<Listener> {
  const ownPort = linkPortByRegion.get(instance.region) as number;
  const agentBySocket = new WeakMap<Socket, HttpAgent>();
  const relay = (request: IncomingMessage, response: ServerResponse): void => {
    const { headers, socket } = request;
    const isOther = otherServicesPort !== undefined && missingServiceOf(request as RequestHead) !== undefined;
    const port = isOther
      ? otherServicesPort
      : (linkPortByRegion.get(signedRegion.exec(headers.authorization ?? "")?.[1] ?? "") ?? ownPort);
    const began = evidence.now();
    headers[instanceHeader] = instance.name;
    const [service = "", operation = ""] = String(headers["x-amz-target"]).split(".");
    const origin = headers[originHeader];
    const stack = typeof origin === "string" ? stacks?.read(origin) : undefined;
    if (!headers.authorization?.includes(originHeader)) delete headers[originHeader];
    const interception = service.startsWith("DynamoDB_") ? currentInterception?.() : undefined;
    if (interception !== undefined) {
      const upstream = { port, agent: agentBySocket.get(socket) };
      return void intercept(request, response, { interception, upstream, instance: instance.name, operation, stack });
    }
    const invocation = invocationId.exec(String(headers["amz-sdk-invocation-id"] ?? ""))?.[0];
    forward(request, response, {
      target: new URL(`http://127.0.0.1:${port}`),
      agent: agentBySocket.get(socket) as HttpAgent,
      queue,
      requestBytes: writes.test(operation) ? writeBytesMax : 0,
      responseBytes: (status) => (status < 400 ? 0 : errorBytesMax),
      onError: () => response.destroy(),
      onEnd({ status, end, request: sent, response: { body } }) {
        if (!service.startsWith("DynamoDB")) return;
        evidence.addCall({
          instance: instance.name,
          began,
          ended: evidence.now(),
          status: end === "complete" ? status : 0,
          operation,
          error: errorType.exec(body)?.[1] ?? null,
          input: sent.isCut === false ? sent.body : undefined,
          stack,
          invocation,
        });
      },
    });
  };
  const http = createServer({ keepAliveTimeout: 0, requestTimeout: 0, headersTimeout: 0 }, relay);
  const server = createTcpServer({ noDelay: true }, (socket) =>
    socket.once("data", (first: Buffer) => {
      socket.pause().unshift(first);
      // The clients of Kinesis use HTTP/2, and are passed on unread.
      if (first.toString("latin1", 0, http2Preface.length) === http2Preface) {
        return joinSockets(socket, connect({ host: "127.0.0.1", port: ownPort, noDelay: true }));
      }
      const agent = new Agent({ keepAlive: true, maxSockets: 1 });
      agentBySocket.set(socket, agent);
      socket.once("close", () => agent.destroy());
      http.emit("connection", socket);
      socket.resume();
    }),
  );
  return listen(watchAcceptQueue(isOpenToAll ? server : serveOnlyOwner(server), evidence), listenHost, 0);
}
