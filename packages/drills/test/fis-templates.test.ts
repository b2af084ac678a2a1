// Tests how experiment templates of the AWS Fault Injection Service become drills.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { stepTitles } from "../src/drill-stages.ts";
import { defaultTimeScale, readFisTemplate } from "../src/fis/template-drill.ts";

const example = (name: string) => readFileSync(join(import.meta.dirname, "../../../examples/fis", `${name}.json`), "utf8");
const inZone = (zone: string) => ({ filters: [{ path: "AvailabilityZone", values: [zone] }], selectionMode: "ALL" });
const read = (actions: object, targets: object = {}, more: object = {}) =>
  readFisTemplate(JSON.stringify({ stopConditions: [{ source: "none" }], actions, targets, ...more }), "file")!;
const silence = { actionId: "aws:network:disrupt-connectivity", parameters: { scope: "dynamodb", duration: "PT1M" } };

/** Returns the faults of one action without their durations, or the reason why it is skipped. */
function faultsOf(actionId: string, parameters: object, target: object = {}) {
  const action = { actionId, parameters: { duration: "PT2M", ...parameters }, targets: { Any: "t" } };
  const drill = read({ action, other: { ...silence, startAfter: ["action"] } }, { t: target });
  return drill.template!.skipped[0]?.reason ?? drill.steps.slice(0, -1).map(({ fault: { forMs: _for, ...fault } }) => fault);
}

test("a zone's power interruption kills that zone once, and lists the other actions as skipped", () => {
  const drill = readFisTemplate(example("zone-power-interruption"), "file")!;
  assert.deepEqual(stepTitles(drill), ["az-2 is killed for 30 min"]);
  assert.deepEqual(drill.template?.skipped.map(({ name }) => name), ["fail-over-database", "hang-volume"]);
  assert.deepEqual(drill.assertions.at(-1), { kind: "alarm", name: "checkout-errors" });
  assert.deepEqual([drill.name, defaultTimeScale(drill)], ["Zone power interruption", 1 / 60]);
});

test("cross-region connectivity silences the other region, and pauses the replication of the tagged tables", () => {
  assert.deepEqual(readFisTemplate(example("cross-region-connectivity"), "file")?.steps, [
    { atMs: 0, fault: { kind: "endpoint", effect: "silent", target: "region 2", forMs: 10_800_000 }, preferredRegion: "us-west-2" },
    { atMs: 0, fault: { kind: "pause-replication", target: "region 1", forMs: 10_800_000 }, tableTags: { team: "checkout" } },
  ]);
});

test("an action starts after the last of its predecessors, also if that is a wait or is skipped", () => {
  const { steps } = read({
    last: { ...silence, startAfter: ["wait", "foreign"] },
    wait: { actionId: "aws:fis:wait", parameters: { duration: "PT90S" } },
    foreign: { actionId: "aws:ebs:pause-volume-io", parameters: { duration: "PT1H1M" }, startAfter: ["wait"] },
  });
  assert.deepEqual(steps.map(({ atMs }) => atMs), [90_000 + 3_660_000]);
});

test("equal faults that overlap become one, and a short template is compressed less", () => {
  const wait = { actionId: "aws:fis:wait", parameters: { duration: "PT40S" } };
  const drill = read({ one: silence, wait, two: { ...silence, startAfter: ["wait"] } });
  assert.deepEqual([drill.steps.map(({ fault }) => fault.forMs), defaultTimeScale(drill)], [[100_000], 0.1]);
});

test("each action gives the faults that the application's calls to DynamoDB would meet", () => {
  const network = "aws:network:disrupt-connectivity";
  assert.deepEqual(faultsOf(network, { scope: "availability-zone" }, inZone("use1-az6")), [{ kind: "cut", target: "az-3" }]);
  assert.deepEqual(faultsOf(network, { scope: "all" }), [{ kind: "endpoint", effect: "silent", target: "region 1" }]);
  assert.equal(faultsOf(network, { scope: "s3" }, inZone("us-east-1a")), "its scope is s3");
  assert.match(String(faultsOf("aws:ec2:stop-instances", {}, { ...inZone("us-east-1a"), selectionMode: "COUNT(1)" })), /not a whole zone/);
  assert.deepEqual(
    faultsOf("aws:fis:inject-api-throttle-error", { service: "dynamodb", operations: "PutItem, Query", percentage: "30" },
      { resourceArns: ["arn:aws:iam::111122223333:role/team/shop"] }),
    ["PutItem", "Query"].map((operation) =>
      ({ kind: "answers", disturbance: "ThrottlingException", percent: 30, operation, caller: "shop" })));
  assert.equal(faultsOf("aws:fis:inject-api-internal-error", { service: "ec2" }), "its service is ec2");
  assert.deepEqual(faultsOf("aws:eks:pod-network-latency", { sources: "S3,DYNAMODB", delayMilliseconds: "300", flowsPercent: "50" }),
    [{ kind: "answers", disturbance: "late", ms: 300, percent: 50 }]);
  assert.deepEqual(faultsOf("aws:ssm:send-command", {
    documentArn: "arn:aws:ssm:us-east-1::document/AWSFIS-Run-Network-Packet-Loss-Sources",
    documentParameters: '{"Sources":"us-east-1b,us-east-1c","LossPercent":"15"}',
  }, inZone("us-east-1a")), [{ kind: "loss", target: "az-1", percent: 15 }]);
  assert.deepEqual(
    faultsOf("aws:dynamodb:global-table-pause-replication", {}, { resourceArns: ["arn:aws:dynamodb:eu-west-1:111122223333:table/Orders"] }),
    [{ kind: "pause-replication", target: "region 1", table: "Orders" }]);
});

test("the output of get-experiment-template and a scenario's empty alarm are accepted, and a drill file is left alone", () => {
  const experimentTemplate = { id: "EXT1", actions: { silence }, stopConditions: [{ source: "aws:cloudwatch:alarm", value: "" }] };
  const drill = readFisTemplate(JSON.stringify({ experimentTemplate }), "file");
  assert.deepEqual([drill?.name, drill?.assertions.map(({ kind }) => kind)], ["file", ["recovery", "findings"]]);
  assert.equal(readFisTemplate('{ "name": "a drill in JSON", "steps": [] }', "file"), undefined);
});

test("an invalid template is rejected with its cause", () => {
  const cases: [object, RegExp][] = [
    [{ a: { ...silence, startAfter: ["b"] }, b: { ...silence, startAfter: ["a"] } }, /makes the action "a" wait for itself/],
    [{ a: { ...silence, startAfter: ["constructor"] } }, /starts after "constructor", which is not an action/],
    [{ a: { ...silence, parameters: { scope: "dynamodb", duration: "5m" } } }, /must be in ISO 8601, such as PT5M, not "5m"/],
    [{ a: { ...silence, parameters: { scope: "dynamodb" } } }, /needs the parameter "duration"/],
    [{ a: { ...silence, targets: { Subnets: "gone" } } }, /the target "gone", which "targets" does not define/],
    [{ a: { actionId: "aws:rds:failover-db-cluster" } }, /no action of the template can be run \(a: it does not affect/],
    [{ a: { actionId: "aws:fis:inject-api-internal-error", parameters: { service: "dynamodb", percentage: "200", duration: "PT1M" } } },
      /from 0 to 100/],
    [{}, /has no actions/],
  ];
  for (const [actions, message] of cases) assert.throws(() => read(actions), message);
  assert.throws(() => readFisTemplate('{ "targets": { "Subnet', "file"), /not valid JSON/);
  assert.throws(() => readFisTemplate('{ "stopConditions": [], }', "file"), /not valid JSON/);
});
