// Translates one action of an AWS Fault Injection Service template into the faults that an application would see in
// its calls to DynamoDB. docs/guides/fis.md has the same mapping as a table. Source: the FIS actions reference.
import type { FaultInput } from "@azimuth/faults/fault.ts";
import type { DrillStep } from "../drill.ts";
import { splitList, stringsByName, TemplateError, type FisAction } from "./template.ts";

export type Translation =
  | ({ readonly faults: readonly FaultInput[] } & Pick<DrillStep, "tableTags" | "preferredRegion">)
  | { readonly skipped: string };

/** The experiment runs in the cluster's first region. */
const experimentRegion = "region 1";
const zoneCount = 3;
/** Linux resends a lost TCP segment after at least this time. */
const retransmissionMs = 200;
const unrelated: Translation = { skipped: "it does not affect DynamoDB, a zone or a region" };

const translators: readonly (readonly [actionId: RegExp, translate: (action: FisAction) => Translation])[] = [
  [/^aws:dynamodb:global-table-pause-replication$/, pauseReplication],
  [/^aws:network:disrupt-connectivity$/, disruptConnectivity],
  [/^aws:network:(route-table|transit-gateway)-disrupt-cross-region-connectivity$/, disruptCrossRegion],
  [/^aws:network:disrupt-vpc-endpoint$/, () => ({ skipped: "the template does not show the endpoint's service" })],
  [/^aws:ec2:stop-instances$/, stopInstances],
  [/^aws:fis:inject-api-(internal|throttle|unavailable)-error$/, injectApiError],
  [/^aws:(eks:pod|ecs:task)-network-(latency|packet-loss)$/, (action) => degradeNetwork(action, action.actionId)],
  [/^aws:ssm:send-command$/, sendCommand],
];

/** Throws a TemplateError for an invalid parameter. */
export function translateAction(action: FisAction): Translation {
  return translators.find(([actionId]) => actionId.test(action.actionId))?.[1](action) ?? unrelated;
}

function pauseReplication({ target }: FisAction): Translation {
  const fault = { kind: "pause-replication", target: experimentRegion } as const;
  const tables = target?.arns.map((arn) => arn.slice(arn.lastIndexOf("/") + 1)) ?? [];
  return tables.length > 0 ? { faults: tables.map((table) => ({ ...fault, table })) }
    : { faults: [fault], tableTags: target?.tags ?? {} };
}

function disruptConnectivity({ parameters: { scope = "all" }, target }: FisAction): Translation {
  const zones = zonesOf(target?.zones ?? []);
  const isZonal = zones.length > 0 && zones.length < zoneCount;
  if (scope === "dynamodb" || (scope === "all" && !isZonal)) {
    return { faults: [{ kind: "endpoint", effect: "silent", target: experimentRegion }] };
  }
  if (scope !== "all" && scope !== "availability-zone") return { skipped: `its scope is ${scope}` };
  return isZonal ? { faults: zones.map((zone) => ({ kind: "cut", target: zone })) }
    : { skipped: "its target has no filter for one availability zone" };
}

function disruptCrossRegion({ name, parameters: { region } }: FisAction): Translation {
  if (region === undefined) throw new TemplateError(`the action "${name}" needs the parameter "region"`);
  return { faults: [{ kind: "endpoint", effect: "silent", target: "region 2" }], preferredRegion: region };
}

/** Only stopping all instances of a zone represents the failure of that zone. */
function stopInstances({ target, durationMs }: FisAction): Translation {
  const zones = zonesOf(target?.zones ?? []);
  if (target?.selectsAll !== true || zones.length === 0 || zones.length === zoneCount) {
    return { skipped: "it stops the application's instances, but not a whole zone" };
  }
  return durationMs === 0 ? { skipped: 'it has no "startInstancesAfterDuration"' }
    : { faults: zones.map((zone) => ({ kind: "kill", target: zone })) };
}

/** AWS does not accept `service: dynamodb`; it is an extension. */
function injectApiError(action: FisAction): Translation {
  const { actionId, parameters: { service, operations }, target } = action;
  if (service !== "dynamodb") return { skipped: `its service is ${service ?? "missing"}` };
  const effect = actionId.includes("unavailable") ? { kind: "endpoint", effect: "unavailable" } as const
    : actionId.includes("throttle") ? { kind: "responses", effect: "ThrottlingException" } as const
    : { kind: "responses", effect: "InternalServerError" } as const;
  const percent = numberOf(action, "percentage", 100);
  const orAll = (names: readonly string[]) => (names.length === 0 ? [undefined] : names);
  const roles = target?.arns.map((arn) => arn.slice(arn.lastIndexOf("/") + 1)) ?? [];
  return {
    faults: orAll(splitList(operations)).flatMap((operation) =>
      orAll(roles).map((caller) => ({ ...effect, percent, operation, caller }))),
  };
}

/** AWS's network documents have the parameters of the ECS and EKS actions, capitalised and as a JSON string. */
function sendCommand(action: FisAction): Translation {
  const { documentArn = "", documentParameters = "{}" } = action.parameters;
  if (!/\/AWSFIS-Run-Network-(Latency|Packet-Loss)(-Sources)?$/.test(documentArn)) return unrelated;
  const what = `"documentParameters" of the action "${action.name}"`;
  let document: unknown;
  try {
    document = JSON.parse(documentParameters, (_, value: unknown) => (Array.isArray(value) ? value.join(",") : value));
  } catch {
    throw new TemplateError(`${what} is not valid JSON`);
  }
  const parameters = Object.entries(stringsByName(document, what))
    .map(([name, value]) => [name.charAt(0).toLowerCase() + name.slice(1), value]);
  return degradeNetwork({ ...action, parameters: Object.fromEntries(parameters) }, documentArn);
}

/** `kind` is the action's id or its document's name. */
function degradeNetwork(action: FisAction, kind: string): Translation {
  const isLatency = /latency/i.test(kind);
  const strength = isLatency ? numberOf(action, "delayMilliseconds", 200) : numberOf(action, "lossPercent", 7);
  const flows = numberOf(action, "flowsPercent", 100);
  const sources = splitList(action.parameters["sources"] ?? "ALL");
  if (sources.some((source) => /^(ALL|DYNAMODB|0\.0\.0\.0\/0|dynamodb\..+)$/.test(source))) {
    if (isLatency) return { faults: [{ kind: "responses", effect: "late", ms: strength, percent: flows }] };
    return {
      faults: [strength === 100 ? { kind: "endpoint", effect: "silent", percent: flows }
        : { kind: "responses", effect: "late", ms: retransmissionMs, percent: (flows * strength) / 100 }],
    };
  }
  const [own, named] = [zonesOf(action.target?.zones ?? []), zonesOf(sources)];
  if (named.length === 0) return { skipped: "its sources are neither DynamoDB nor a zone" };
  return {
    faults: (own.length > 0 ? own : named).map((target) =>
      // A delay applies in both directions, whereas the action delays one.
      (isLatency ? { kind: "delay", target, ms: strength / 2 } : { kind: "loss", target, percent: strength })),
  };
}

/** Maps us-east-1a and use1-az1 to az-1, and so on. A region's fourth zone is az-1 again. */
function zonesOf(names: readonly string[]): readonly string[] {
  const positions = names.flatMap((name) => {
    const [, letter, number] = /^[a-z]{2}(?:-[a-z]+)+-\d+([a-z])$|^[a-z]+\d*-az([1-9]\d*)$/.exec(name) ?? [];
    return letter !== undefined ? [letter.charCodeAt(0) - "a".charCodeAt(0)]
      : number !== undefined ? [Number(number) - 1] : [];
  });
  return [...new Set(positions.map((position) => `az-${(position % zoneCount) + 1}`))];
}

function numberOf({ name, parameters }: FisAction, parameter: string, otherwise: number): number {
  const text = parameters[parameter];
  if (text === undefined) return otherwise;
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text);
  throw new TemplateError(`"${parameter}" of the action "${name}" must be a number, not ${JSON.stringify(text)}`);
}
