// Tests how experiment templates of the AWS Fault Injection Service become drills.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { stepTitles } from "../src/run/timed/drill-stages.ts";
import { defaultTimeScale, readFisTemplate } from "../src/spec/fis/template-drill.ts";

const example = (name: string) =>
  readFileSync(join(import.meta.dirname, "../../../examples/fis", `${name}.json`), "utf8");
const inZone = (zone: string) => ({ filters: [{ path: "AvailabilityZone", values: [zone] }], selectionMode: "ALL" });
const read = (actions: object, targets: object = {}, more: object = {}) =>
  readFisTemplate(JSON.stringify({ stopConditions: [{ source: "none" }], actions, targets, ...more }), "file")!;
const silence = { actionId: "aws:network:disrupt-connectivity", parameters: { scope: "dynamodb", duration: "PT1M" } };

/** Returns the faults of one action without their durations, or the reason why it is skipped. */
function faultsOf(actionId: string, parameters: object, target: object = {}) {
  const action = { actionId, parameters: { duration: "PT2M", ...parameters }, targets: { Any: "t" } };
  const drill = read({ action, other: { ...silence, startAfter: ["action"] } }, { t: target });
  const [untested] = drill.template!.untested ?? [];
  if (untested !== undefined) return `untested: ${untested.reason}`;
  return (
    drill.template!.skipped[0]?.reason ?? drill.steps.slice(0, -1).map(({ fault: { forMs: _for, ...fault } }) => fault)
  );
}

test("a zone's power interruption kills that zone once, and lists the other actions as skipped", () => {
  const drill = readFisTemplate(example("zone-power-interruption"), "file")!;
  assert.deepEqual(stepTitles(drill), ["az-2 is killed for 30 min"]);
  assert.deepEqual(
    drill.template?.skipped.map(({ name }) => name),
    ["fail-over-database", "hang-volume"],
  );
  assert.deepEqual(drill.assertions.at(-1), { kind: "alarm", name: "checkout-errors" });
  assert.deepEqual([drill.name, defaultTimeScale(drill)], ["Zone power interruption", 1 / 60]);
});

test("the loss of two zones is untested if they are one zone of the cluster", () => {
  const untestedOf = (...targets: string[][]) => {
    const cut = { actionId: "aws:network:disrupt-connectivity", parameters: { scope: "all", duration: "PT1M" } };
    const drill = read(
      Object.fromEntries(targets.map((_, at) => [`cut${at}`, { ...cut, targets: { Subnets: `t${at}` } }])),
      Object.fromEntries(
        targets.map((values, at) => [
          `t${at}`,
          { filters: [{ path: "AvailabilityZone", values }], selectionMode: "ALL" },
        ]),
      ),
    );
    return drill.template!.untested!.map(({ name, reason }) => `${name}: ${reason}`).join("\n");
  };
  assert.match(untestedOf(["us-east-1a", "us-east-1d"]), /^cut0: us-east-1a and us-east-1d are one zone here/);
  assert.match(untestedOf(["use1-az2"], ["use1-az5"]), /^cut0: use1-az2 and use1-az5.*\ncut1: use1-az5 and use1-az2/);
  assert.equal(untestedOf(["us-east-1a", "us-east-1e"]), "");
  assert.equal(untestedOf(["us-east-1a"], ["use1-az4"]), "");
  assert.equal(untestedOf([..."abcdef"].map((letter) => `us-east-1${letter}`)), "");
});

test("cross-region connectivity silences the other region, and pauses the replication of the tagged tables", () => {
  assert.deepEqual(
    readFisTemplate(example("cross-region-connectivity"), "file")?.steps.map(({ action: _name, ...step }) => step),
    [
      {
        atMs: 0,
        fault: { kind: "endpoint", effect: "silent", target: "region 2", forMs: 10_800_000 },
        preferredRegion: "us-west-2",
      },
      {
        atMs: 0,
        fault: { kind: "pause-replication", target: "region 1", forMs: 10_800_000 },
        tableTags: { team: "checkout" },
      },
    ],
  );
});

test("an action starts after the last of its predecessors, also if that is a wait or is skipped", () => {
  const { steps } = read({
    last: { ...silence, startAfter: ["wait", "foreign"] },
    wait: { actionId: "aws:fis:wait", parameters: { duration: "PT90S" } },
    foreign: { actionId: "aws:ebs:pause-volume-io", parameters: { duration: "PT1H1M" }, startAfter: ["wait"] },
  });
  assert.deepEqual(
    steps.map(({ atMs }) => atMs),
    [90_000 + 3_660_000],
  );
});

test("equal faults that overlap become one, and a short template is compressed less", () => {
  const wait = { actionId: "aws:fis:wait", parameters: { duration: "PT40S" } };
  const drill = read({ one: silence, wait, two: { ...silence, startAfter: ["wait"] } });
  assert.deepEqual([drill.steps.map(({ fault }) => fault.forMs), defaultTimeScale(drill)], [[100_000], 0.1]);
});

test("each action gives the faults that the application's calls to DynamoDB would meet", () => {
  const network = "aws:network:disrupt-connectivity";
  assert.deepEqual(faultsOf(network, { scope: "availability-zone" }, inZone("use1-az6")), [
    { kind: "cut", target: "az-3" },
  ]);
  assert.deepEqual(faultsOf(network, { scope: "all" }), [{ kind: "endpoint", effect: "silent", target: "region 1" }]);
  assert.equal(faultsOf(network, { scope: "s3" }, inZone("us-east-1a")), "its scope is s3");
  assert.match(
    String(faultsOf("aws:ec2:stop-instances", {}, { ...inZone("us-east-1a"), selectionMode: "COUNT(1)" })),
    /not a whole zone/,
  );
  assert.deepEqual(
    faultsOf(
      "aws:fis:inject-api-throttle-error",
      { service: "dynamodb", operations: "PutItem, Query", percentage: "30" },
      { resourceArns: ["arn:aws:iam::111122223333:role/team/shop"] },
    ),
    ["PutItem", "Query"].map((operation) => ({
      kind: "responses",
      effect: "ThrottlingException",
      percent: 30,
      operation,
      caller: "shop",
    })),
  );
  assert.equal(faultsOf("aws:fis:inject-api-internal-error", { service: "ec2" }), "its service is ec2");
  assert.deepEqual(
    faultsOf("aws:eks:pod-network-latency", { sources: "S3,DYNAMODB", delayMilliseconds: "300", flowsPercent: "50" }),
    [{ kind: "responses", effect: "late", ms: 300, jitterMs: 10, percent: 50, target: "region 1" }],
  );
  assert.deepEqual(
    faultsOf(
      "aws:ssm:send-command",
      {
        documentArn: "arn:aws:ssm:us-east-1::document/AWSFIS-Run-Network-Packet-Loss-Sources",
        documentParameters: '{"Sources":"us-east-1b,us-east-1c","LossPercent":"15"}',
      },
      inZone("us-east-1a"),
    ),
    [{ kind: "loss", target: "az-1", percent: 15 }],
  );
  assert.deepEqual(
    faultsOf(
      "aws:dynamodb:global-table-pause-replication",
      {},
      { resourceArns: ["arn:aws:dynamodb:eu-west-1:111122223333:table/Orders"] },
    ),
    [{ kind: "pause-replication", target: "region 1", table: "Orders" }],
  );
});

test("the output of get-experiment-template and a scenario's empty alarm are accepted, and a drill file is left alone", () => {
  const experimentTemplate = {
    id: "EXT1",
    actions: { silence },
    stopConditions: [{ source: "aws:cloudwatch:alarm", value: "" }],
  };
  const drill = readFisTemplate(JSON.stringify({ experimentTemplate }), "file");
  assert.deepEqual([drill?.name, drill?.assertions.map(({ kind }) => kind)], ["file", ["recovery", "findings"]]);
  assert.equal(readFisTemplate('{ "name": "a drill in JSON", "steps": [] }', "file"), undefined);
});

test("an invalid template is rejected with its cause", () => {
  const cases: [object, RegExp][] = [
    [
      { a: { ...silence, startAfter: ["b"] }, b: { ...silence, startAfter: ["a"] } },
      /makes the action "a" wait for itself/,
    ],
    [{ a: { ...silence, startAfter: ["constructor"] } }, /starts after "constructor", which is not an action/],
    [
      { a: { ...silence, parameters: { scope: "dynamodb", duration: "5m" } } },
      /must be in ISO 8601, such as PT5M, not "5m"/,
    ],
    [{ a: { ...silence, parameters: { scope: "dynamodb" } } }, /needs the parameter "duration"/],
    [{ a: { ...silence, targets: { Subnets: "gone" } } }, /the target "gone", which "targets" does not define/],
    [
      { a: { actionId: "aws:rds:failover-db-cluster" } },
      /no action of the template can be run \(a: it does not affect/,
    ],
    [
      {
        a: {
          actionId: "aws:fis:inject-api-internal-error",
          parameters: { service: "dynamodb", percentage: "200", duration: "PT1M" },
        },
      },
      /from 0 to 100/,
    ],
    [{}, /has no actions/],
  ];
  for (const [actions, message] of cases) assert.throws(() => read(actions), message);
  assert.throws(() => readFisTemplate('{ "targets": { "Subnet', "file"), /not valid JSON/);
  assert.throws(() => readFisTemplate('{ "stopConditions": [], }', "file"), /not valid JSON/);
});

const document = (name: string, parameters: object = {}) => ({
  documentArn: `arn:aws:ssm:us-east-1::document/${name}`,
  documentParameters: JSON.stringify(parameters),
});

test("an action is untested unless it is translated, or known not to affect DynamoDB", () => {
  const unknown: [string, object][] = [
    ["ssm:send-command", document("Block-DynamoDB")],
    ["ssm:start-automation-execution", document("Deny")],
    ["ssm:send-command", document("AWSFIS-Run-Network-Blackhole-Port", { Port: "<PORT>" })],
    ["eks:pod-network-latency", { sources: "a.b.dax-clusters.us-east-1.amazonaws.com" }],
    ["eks:pod-network-latency", { sources: "streams.dynamodb.us-east-1.amazonaws.com" }],
    ["network:disrupt-vpc-endpoint", {}],
    ["directconnect:virtual-interface-disconnect", {}],
    ["dynamodb:new-action", {}],
    ["network:disrupt-connectivity", { scope: "prefix-list" }],
    ["network:disrupt-connectivity", { scope: "dynamodb", percent: "5" }],
    ["eks:inject-kubernetes-custom-resource", { kubernetesKind: "NetworkChaos" }],
    ["eks:pod-network-latency", { sources: "10.0.0.0/8" }],
    ["eks:pod-network-latency", { delayMillis: "9" }],
    ["ecs:task-network-blackhole-port", { port: "53", trafficType: "egress" }],
  ];
  for (const [id, parameters] of unknown) assert.match(String(faultsOf(`aws:${id}`, parameters)), /^untested: /, id);
  const unrelated: [string, object][] = [
    ["ssm:send-command", document("AWSFIS-Run-CPU-Stress")],
    ["lambda:invocation-error", {}],
    ["eks:pod-delete", {}],
    ["ecs:task-network-blackhole-port", { port: "443", trafficType: "ingress" }],
    ["eks:pod-network-latency", { interface: "lo" }],
  ];
  for (const [id, parameters] of unrelated)
    assert.match(String(faultsOf(`aws:${id}`, parameters)), /^it (affects|blocks) /, id);
  assert.deepEqual(
    faultsOf(
      "aws:ssm:send-command",
      document("AWSFIS-Run-Network-Blackhole-Port", { Port: 443, TrafficType: "egress" }),
    ),
    [{ kind: "endpoint", effect: "silent" }],
  );
});

test("a target that cannot be read is untested, and one that is widened is reported", () => {
  for (const id of ["network:disrupt-connectivity", "ec2:stop-instances", "eks:pod-network-latency"]) {
    assert.match(
      String(faultsOf(`aws:${id}`, {}, inZone("<YOUR AZ>"))),
      /^untested: "<YOUR AZ>" is not an availability zone/,
    );
  }
  assert.match(
    String(faultsOf("aws:dynamodb:global-table-pause-replication", {})),
    /^untested: its target names no table/,
  );
  assert.match(
    String(faultsOf("aws:network:route-table-disrupt-cross-region-connectivity", { region: "<REGION>" })),
    /^untested/,
  );
  assert.deepEqual(
    read({ a: { ...silence, targets: { Subnets: "t" } } }, { t: inZone("us-east-1a") }).template?.differences,
    ["The action a is approximated: on AWS it affects resources in us-east-1a, and here the whole application."],
  );
});

test("a document has its own duration and jitter, and later actions wait for the action's duration", () => {
  const latency = document("AWSFIS-Run-Network-Latency-Sources", {
    Sources: "ALL",
    JitterMilliseconds: "80",
    DurationSeconds: "60",
  });
  const drill = read({
    a: { actionId: "aws:ssm:send-command", parameters: { ...latency, duration: "PT10M" } },
    b: { actionId: "aws:ssm:start-automation-execution", parameters: { maxDuration: "PT5M" }, startAfter: ["a"] },
    c: { ...silence, startAfter: ["b"] },
  });
  assert.match(stepTitles(drill)[0]!, /delayed by 200 ms \(± 80\) for 60 s$/);
  assert.equal(drill.steps[1]?.atMs, 900_000);
});

test("the mode for empty targets is read in any case, and 600 tables are one step", () => {
  const withMode = (emptyTargetResolutionMode: string) =>
    read({ silence }, {}, { experimentOptions: { emptyTargetResolutionMode } });
  assert.equal(withMode("Skip").template?.skipsEmptyTargets, true);
  assert.throws(() => withMode("ignore"), /must be fail or skip/);
  const resourceArns = Array.from(
    { length: 600 },
    (_, at) => `arn:aws:dynamodb:us-east-1:111122223333:table/Table${at}`,
  );
  assert.equal(faultsOf("aws:dynamodb:global-table-pause-replication", {}, { resourceArns }).length, 1);
});

test("the user can leave out actions and alarms by name", () => {
  const without = (...skip: string[]) => readFisTemplate(example("zone-power-interruption"), "file", { skip })!;
  const drill = without("stop-servers", "checkout-errors");
  assert.deepEqual([drill.steps.map(({ action }) => action), drill.assertions.length], [["block-subnets"], 2]);
  assert.throws(() => without("typo"), /--skip typo names no action or alarm; there are stop-servers/);
});

test("a template can be YAML, or a resource of CloudFormation, also with a byte-order mark and CRLF", () => {
  assert.deepEqual(readFisTemplate(`actions:\n  silence: ${JSON.stringify(silence)}\n`, "file"), read({ silence }));
  const stack = readFileSync(join(import.meta.dirname, "../../../examples/fis/slow-dynamodb.yaml"), "utf8");
  const drill = readFisTemplate(stack, "file")!;
  assert.match(`${drill.name}: ${stepTitles(drill)}`, /^SlowDynamoDb: .* delayed by 300 ms \(± 50\) for 5 min$/);
  assert.deepEqual(readFisTemplate(`\ufeff${stack.replaceAll("\n", "\r\n")}`, "file"), drill);
  assert.match(String(stepTitles(readFisTemplate(stack, "file", { parameters: { Delay: "900" } })!)), /by 900 ms/);
  assert.throws(() => readFisTemplate(stack.replace(", Default: 300", ""), "file"), /--parameter Delay=VALUE/);
});

test("one experiment of a stack is chosen, and its references to alarms and zones are resolved", () => {
  const Values = [{ "Fn::Select": [1, { "Fn::GetAZs": "" }] }];
  const experiment = {
    Type: "AWS::FIS::ExperimentTemplate",
    Properties: {
      StopConditions: [{ Source: "aws:cloudwatch:alarm", Value: { "Fn::GetAtt": ["Alarm", "Arn"] } }],
      Targets: {
        T: {
          Filters: [
            { Path: "AvailabilityZone", Values },
            { Path: "VpcId", Values: [{ "Fn::ImportValue": "vpc" }] },
          ],
        },
      },
      Actions: { Cut: { ActionId: silence.actionId, Parameters: { duration: "PT1M" }, Targets: { Subnets: "T" } } },
    },
  };
  const Alarm = { Type: "AWS::CloudWatch::Alarm", Properties: { AlarmName: "errors" } };
  const stack = JSON.stringify({ Resources: { One: experiment, Two: experiment, Alarm } });
  assert.throws(() => readFisTemplate(stack, "file"), /#One, #Two$/);
  const { name, steps, assertions } = readFisTemplate(stack, "file", { logicalId: "Two" })!;
  assert.deepEqual(
    [name, steps[0]?.fault.target, assertions.at(-1)],
    ["Two", "az-2", { kind: "alarm", name: "errors" }],
  );
});
