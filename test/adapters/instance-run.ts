// Runs a command as an instance of a drill, with its guard and its relay, against a mock of DynamoDB.
import assert from "node:assert/strict";
import { createServer, type IncomingHttpHeaders } from "node:http";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { createRealClock } from "@azimuth/foundation/real-clock.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import { openGuard } from "@azimuth/harness/guard/real-guard.ts";
import { listen } from "@azimuth/harness/guard/real-listeners.ts";
import type { CommandLine, Environment } from "@azimuth/harness/programs/program.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import { hostInProcesses } from "@azimuth/zonal-service/instances/real-processes.ts";
import { openRelay } from "@azimuth/zonal-service/network/real-relay.ts";
import type { DeploymentRequest } from "@azimuth/zonal-service/deployment.ts";
import { markedLine } from "./recording.ts";

export interface InstanceCall {
  /** The name of the table. The mock fails the first call for "retried", and gives "pages" a second page. */
  readonly label: string;
  /** The stack, with each frame as "file:line". */
  readonly lines: readonly string[];
  readonly invocation: string | undefined;
  /** The headers that the mock received. */
  readonly headers: IncomingHttpHeaders;
}

/** The command must make one call at a time, and exit with code 0. */
export async function runAsInstance(folder: string, run: CommandLine, variables: Environment = {}) {
  const received: Pick<InstanceCall, "label" | "headers">[] = [];
  const mock = await listen(
    createServer(async (request, response) => {
      const { TableName: label } = (await json(request)) as { TableName: string };
      const isFirst = !received.some((earlier) => earlier.label === label);
      if ("x-amz-target" in request.headers) received.push({ label, headers: request.headers });
      response.writeHead(label === "retried" && isFirst ? 500 : 200);
      response.end(JSON.stringify(label === "pages" && isFirst ? { LastEvaluatedKey: { id: { S: "1" } } } : {}));
    }),
    "127.0.0.1",
    0,
  );
  const [clock, region] = [createRealClock(), "us-east-1"];
  const environment = { PATH: process.env["PATH"], HOME: process.env["HOME"], ...variables };
  const host = hostInProcesses(
    {
      clock,
      random: createRealRandom(),
      folder,
      openGuard: (spec) => openGuard({ ...spec, environment }),
      target: {
        endpoint: `http://127.0.0.1:${mock.port}`,
        region,
        credentials: { accessKeyId: "key", secretAccessKey: "secret" },
      },
    },
    { service: { run, env: [] } } as unknown as DeploymentRequest,
  );
  const [evidence, instance] = [new ServiceEvidence(clock), { name: "instance-1", zone: "az-1", region }];
  const relay = await openRelay(evidence, instance, new Map([[region, mock.port]]), host);
  const hosted = await host.open(instance, relay.port, new Map());
  const { code, output } = await (await hosted.launch()).exit;
  await Promise.all([hosted.close(), relay.close(), mock.close()]);
  assert.equal(code, 0, output);
  const calls = received.map((call, at): InstanceCall => {
    const { stack = [], invocation } = evidence.calls[at] ?? {};
    return { ...call, invocation, lines: stack.map(({ file, line }) => `${file}:${line}`) };
  });
  assert.doesNotMatch(JSON.stringify(received), /x-azimuth-origin/, "the header is neither signed nor forwarded");
  return { calls, output };
}

/** Asserts that the calls have these labels, and that each was made by the line of `file` that ends with its label. */
export function assertLines(
  calls: readonly InstanceCall[],
  folder: string,
  file: string,
  labels: readonly string[],
): void {
  assert.deepEqual(
    calls.map(({ label, lines }) => [label, lines[0]]),
    labels.map((label) => [label, markedLine(join(folder, file), label).replace(/^.*:/, `${file}:`)]),
  );
}
