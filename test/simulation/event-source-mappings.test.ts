// Lambda's API for event source mappings on a simulated cluster: what it answers, and what it refuses in whose words.
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { within } from "@azimuth/simulation/checks/within.ts";
import { World } from "@azimuth/simulation/world/world.ts";

interface Answer {
  readonly status: number;
  readonly body: Record<string, unknown>;
}

type Ask = (target: string, input: object) => Promise<Answer>;

async function start(): Promise<{ readonly world: World; readonly ask: Ask; readonly arn: string }> {
  const world = new World({ random: createSeededRandom("mappings"), zones: 3, nodesPerZone: 1, routers: 1 });
  world.functions.serve("copy", () => null);
  world.startAll();
  const ask: Ask = async (target, input) => {
    const asked = world.request("router-1", target, input, {});
    let isDone = false;
    void asked.then(() => void (isDone = true));
    while (!isDone) await world.advance(world.now() + 50);
    const { status, body } = await asked;
    return { status, body: JSON.parse(body) as Record<string, unknown> };
  };
  const table = {
    TableName: "orders",
    BillingMode: "PAY_PER_REQUEST",
    AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
    KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
    StreamSpecification: { StreamEnabled: true, StreamViewType: "KEYS_ONLY" },
  };
  while ((await ask("CreateTable", table)).status !== 200) await world.advance(world.now() + 200);
  const { body } = await ask("DescribeTable", { TableName: "orders" });
  return { world, ask, arn: (body["Table"] as { readonly LatestStreamArn: string }).LatestStreamArn };
}

test("a mapping is made, found, changed and deleted, and invalid requests are rejected as by Lambda", async () => {
  const { world, ask, arn } = await start();
  const input = { FunctionName: "copy", EventSourceArn: arn, StartingPosition: "LATEST" };
  const refused = async (change: object): Promise<string> => {
    const { status, body } = await ask("CreateEventSourceMapping", { ...input, ...change });
    return `${status} ${String(body["__type"])}: ${String(body["message"])}`;
  };
  const invalid = "400 InvalidParameterValueException: ";
  for (const [change, told] of [
    [{ FunctionName: "other" }, `${invalid}Function does not exist`],
    [{ EventSourceArn: undefined }, `${invalid}Unrecognized event source.`],
    [{ EventSourceArn: `${arn}0` }, `${invalid}Stream not found: ${arn}0`],
    [{ StartingPosition: undefined }, `${invalid}1 validation error detected: Value null at 'startingPosition'`],
    [{ StartingPosition: "AT_TIMESTAMP" }, `${invalid}Unsupported starting position for arn type: `],
    [
      { StartingPosition: "NOW" },
      "400 ValidationException: 1 validation error detected: Value 'NOW' at 'startingPosition' failed",
    ],
    [{ BatchSize: 0 }, "400 ValidationException: 1 validation error detected: Value '0' at 'batchSize' failed"],
    [{ BatchSize: "many" }, "400 SerializationException: BatchSize"],
    [
      { FilterCriteria: { Filters: [{ Pattern: `{"eventName":"INSERT"}` }] } },
      `${invalid}Invalid filter pattern definition.`,
    ],
    [
      { DestinationConfig: { OnFailure: { Destination: "arn:aws:sqs:us-east-1:000000000000:lost" } } },
      `${invalid}The destination`,
    ],
    [{ TumblingWindowInSeconds: 30 }, `${invalid}TumblingWindowInSeconds: not supported`],
    [{ ScalingConfig: { MaximumConcurrency: 2 } }, `${invalid}Unsupported ScalingConfig parameter`],
    [{ MaximumRecordAgeInSeconds: 10 }, `${invalid}MaximumRecordAgeInSeconds`],
  ] as const) {
    const answer = await refused(change);
    assert.ok(answer.startsWith(told), `${JSON.stringify(change)}: ${answer}`);
  }
  const { body: made } = await ask("CreateEventSourceMapping", input);
  const { UUID } = made as { readonly UUID: string };
  assert.deepEqual(
    [made["State"], made["BatchSize"], made["FunctionArn"]],
    ["Creating", 100, "arn:aws:lambda:us-east-1:000000000000:function:copy"],
  );
  assert.match(
    await refused({}),
    new RegExp(`already exists. Please update or delete the existing mapping with UUID ${UUID}`),
  );
  const stateAfter = async (change: object): Promise<readonly unknown[]> => {
    const { body } = await ask("UpdateEventSourceMapping", { UUID, ...change });
    return [body["State"], (await ask("GetEventSourceMapping", { UUID })).body["State"]];
  };
  assert.deepEqual(await stateAfter({ Enabled: false }), ["Disabling", "Disabled"]);
  assert.deepEqual(await stateAfter({ BatchSize: 7 }), ["Disabled", "Disabled"]);
  assert.deepEqual(await stateAfter({ Enabled: true }), ["Enabling", "Enabled"]);
  await ask("PutItem", { TableName: "orders", Item: { id: { S: "one" } } });
  await world.advance(world.now() + 8000);
  const { body: worked } = await ask("GetEventSourceMapping", { UUID });
  assert.deepEqual([worked["LastProcessingResult"], worked["BatchSize"]], ["OK", 7]);
  assert.equal((await ask("DeleteEventSourceMapping", { UUID })).body["State"], "Deleting");
  assert.equal((await ask("GetEventSourceMapping", { UUID })).body["__type"], "ResourceNotFoundException");
  assert.deepEqual((await ask("ListEventSourceMappings", {})).body["EventSourceMappings"], []);
});

test("a function gets no record while its table's key is disabled, and gets it afterwards", async () => {
  const { world, ask, arn } = await start();
  const kms = async (operation: string, input: object) => {
    const life = world.routers.get("router-1")!.life!;
    const [headers, body] = [{ "x-amz-target": `TrentService.${operation}` }, Buffer.from(JSON.stringify(input))];
    const response = new Promise<string>((resolve, reject) =>
      life.clock.run(() => {
        life.router
          .handleOther({ id: "1", method: "POST", path: "/", query: "", headers, body })
          ?.then((reply) => resolve(String(reply.body)), reject);
      }),
    );
    return within(world, 20_000, response, "no response");
  };
  let invocations = 0;
  world.functions.serve("copy", () => void invocations++);
  const { KeyId } = JSON.parse(await kms("CreateKey", {})).KeyMetadata;
  const SSESpecification = { Enabled: true, SSEType: "KMS", KMSMasterKeyId: KeyId };
  await ask("UpdateTable", { TableName: "orders", SSESpecification });
  await ask("PutItem", { TableName: "orders", Item: { id: { S: "one" } } });
  await kms("DisableKey", { KeyId });
  await ask("CreateEventSourceMapping", {
    FunctionName: "copy",
    EventSourceArn: arn,
    StartingPosition: "TRIM_HORIZON",
  });
  await world.advance(world.now() + 20_000);
  assert.equal(invocations, 0);
  await kms("EnableKey", { KeyId });
  await world.advance(world.now() + 20_000);
  assert.equal(invocations, 1);
});
