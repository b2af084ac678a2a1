// Runs one SDK's program, first alone and then under `azimuth explore`, and prints what happened as JSON. sdks.test.ts
// starts it under `loopbackOnly`, with the SDK's name as its argument and a home directory that has made-up keys.
import { mkdtempSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import type { ExploreReport } from "@azimuth/explore/explore-types.ts";
import { awsHost, mockAws, mockDynamoDb } from "./mocks.ts";
import { programs, sdks, type Sdk } from "./sdks.ts";
import { azimuth, run, succeed } from "./tools.ts";

export type Measurement = Awaited<ReturnType<typeof measure>>;

const program = (sdks.find(({ name }) => name === process.argv[2]) as Sdk).command(homedir());
const aws = await mockAws(homedir());
process.stdout.write(JSON.stringify(await measure()));

async function measure() {
  const alone = await measureAlone();
  let awsConnections = 0;
  aws.on("connection", (socket) => {
    awsConnections++;
    socket.destroy();
  });
  const endpoint = alone.readsServiceVariable ? "" : "$AWS_ENDPOINT_URL_DYNAMODB";
  // These searches mostly wait for the SDK's back-off.
  const [wrong, right, toAws] = await Promise.all([
    explore(`"$@" wrong "${endpoint}" ""`),
    explore(`"$@" right "${endpoint}" ""`),
    // Neither the command line nor the program's output has the host, so only the guard can name it.
    explore(`"$@" right "$OTHER_ENDPOINT" "" >/dev/null 2>&1`, { OTHER_ENDPOINT: `https://${awsHost}` }),
  ]);
  return { alone, wrong, right, toAws, keys: await keysUnderSearch(), awsConnections };
}

async function measureAlone() {
  const closing = await mockDynamoDb("close");
  await run([...program, "right", closing.url, ""]);
  const failing = await mockDynamoDb("error", "error");
  await succeed([...program, "wrong", failing.url, "production"], { env: { AWS_MAX_ATTEMPTS: "2" } });
  const [first, second] = failing.requests;
  return {
    defaultKey: closing.requests[0]?.accessKeyId,
    namedKey: first?.accessKeyId,
    sendsInvocationId: first?.invocationId !== undefined && first.invocationId === second?.invocationId,
    obeysMaxAttempts: failing.requests.length === 2,
    retriesClosedConnection: closing.requests.length === 2,
    readsGeneralVariable: !(await connectsToAws("", { AWS_ENDPOINT_URL: closing.url })),
    readsServiceVariable: !(await connectsToAws("", { AWS_ENDPOINT_URL_DYNAMODB: closing.url })),
    reachesAws: await connectsToAws(`https://${awsHost}`, {}),
  };
}

/** Ends the program at its first connection to the mock of AWS. Without such a connection the write must succeed. */
async function connectsToAws(endpoint: string, env: Record<string, string>): Promise<boolean> {
  const connected = new AbortController();
  aws.once("connection", () => connected.abort());
  const { status, output } = await run([...program, "right", endpoint, ""], { env, signal: connected.signal });
  if (status !== 0 && !connected.signal.aborted) throw new Error(output);
  return connected.signal.aborted;
}

/** Returns the keys that a server other than the cluster receives, for each way to choose the credentials. */
async function keysUnderSearch() {
  const mocks = { chain: await mockDynamoDb(), default: await mockDynamoDb(), named: await mockDynamoDb() };
  const { output } = await explore(
    [
      `"$@" right ${mocks.chain.url} ""`,
      `"$@" right ${mocks.default.url} default`,
      `"$@" right ${mocks.named.url} production`,
    ].join("; "),
    { AWS_PROFILE: "production" },
  );
  const keysOf = (name: keyof typeof mocks) => [...new Set(mocks[name].requests.map(({ accessKeyId }) => accessKeyId))];
  return { chain: keysOf("chain"), default: keysOf("default"), named: keysOf("named"), output };
}

/** Searches a shell script in which "$@" is the program. */
async function explore(script: string, env: Record<string, string> = {}) {
  const cwd = mkdtempSync(join(homedir(), "search-"));
  const { status, output } = await run(
    [
      ...azimuth,
      "explore",
      "--faults",
      "errors,lost-response",
      "--setup",
      `"${process.execPath}" "${join(programs, "javascript/setup.mjs")}"`,
      "--",
      "sh",
      "-c",
      script,
      "sh",
      ...program,
    ],
    { cwd, env },
  );
  const report = JSON.parse(readFileSync(join(cwd, "explore-reports/explore.json"), "utf8")) as ExploreReport;
  return { status, output, report };
}
