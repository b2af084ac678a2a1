// Parses an experiment template of the AWS Fault Injection Service (FIS): the input of `create-experiment-template`, or
// the output of `get-experiment-template`. Members that do not affect a drill, such as `roleArn`, are not checked,
// because AWS's own scenarios leave them empty. Source: the FIS API model.

export interface FisTemplate {
  /** The `Name` tag, if the template has one. */
  readonly name: string | undefined;
  readonly description: string;
  /** The actions, ordered by their start. */
  readonly actions: readonly FisAction[];
  /** The names of the alarms that are stop conditions. */
  readonly alarms: readonly string[];
  /** Whether an action whose target matches nothing is skipped. Otherwise the experiment fails. */
  readonly skipsEmptyTargets: boolean;
}

export interface FisAction {
  readonly name: string;
  /** For example "aws:network:disrupt-connectivity". */
  readonly actionId: string;
  readonly parameters: Readonly<Record<string, string>>;
  readonly target: FisTarget | undefined;
  /** The start that `startAfter` implies, counted from the start of the experiment. */
  readonly atMs: number;
  /** Zero for an action that completes immediately. */
  readonly durationMs: number;
}

export interface FisTarget {
  readonly arns: readonly string[];
  readonly tags: Readonly<Record<string, string>>;
  /** The availability zones that the target's filters and parameters name, such as "us-east-1a" or "use1-az2". */
  readonly zones: readonly string[];
  readonly selectsAll: boolean;
}

/** A template that cannot be run. Its message is a clause without a full stop. */
export class TemplateError extends Error {}

type Members = Readonly<Record<string, unknown>>;

/** FIS allows 20 actions by default; the quota is no reason to reject a template here. */
const actionsMax = 200;
const lengthMax = 1024 * 1024;

/** Returns undefined if the text is not a template. Throws a TemplateError. */
export function parseFisTemplate(text: string): FisTemplate | undefined {
  // The text is not parsed yet, so that a template with a syntax error is reported as a template.
  const hasMembers = /"(actions|targets|stopConditions|roleArn|experimentTemplate)"\s*:|"AWS::FIS::/.test(text);
  if (!/^\s*\{/.test(text) || !hasMembers || /"steps"\s*:\s*\[/.test(text)) return undefined;
  if (text.length > lengthMax) throw new TemplateError(`the file is longer than the limit of ${lengthMax} characters`);
  if (text.includes('"AWS::FIS::')) {
    throw new TemplateError("this is a CloudFormation file; use the output of `aws fis get-experiment-template`");
  }
  const outer = objectOf(parseJson(text), "the template");
  const template = objectOf(outer["experimentTemplate"] ?? outer, '"experimentTemplate"');
  const options = objectOf(template["experimentOptions"], '"experimentOptions"');
  return {
    name: stringsByName(template["tags"], '"tags"')["Name"]?.trim() || undefined,
    description: typeof template["description"] === "string" ? template["description"] : "",
    actions: parseActions(objectOf(template["actions"], '"actions"'), objectOf(template["targets"], '"targets"')),
    alarms: [...new Set(listOf(template["stopConditions"], '"stopConditions"').flatMap(parseStopCondition))],
    skipsEmptyTargets: options["emptyTargetResolutionMode"] === "skip",
  };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new TemplateError(`the template is not valid JSON (${(error as Error).message.replaceAll(/\s+/g, " ")})`);
  }
}

function parseActions(actions: Members, targets: Members): readonly FisAction[] {
  const names = Object.keys(actions);
  if (names.length === 0) throw new TemplateError("the template has no actions");
  if (names.length > actionsMax) throw new TemplateError(`the template has more than ${actionsMax} actions`);
  const parsedByName = new Map<string, FisAction | "in progress">();
  const parse = (name: string): FisAction => {
    const known = parsedByName.get(name);
    if (known === "in progress") throw new TemplateError(`"startAfter" makes the action "${name}" wait for itself`);
    if (known !== undefined) return known;
    parsedByName.set(name, "in progress");
    const what = `the action "${name}"`;
    const action = objectOf(actions[name], what);
    const { actionId } = action;
    if (typeof actionId !== "string") throw new TemplateError(`${what} needs "actionId"`);
    const atMs = listOf(action["startAfter"], `"startAfter" of ${what}`).reduce<number>((latest, earlier) => {
      if (typeof earlier !== "string" || !Object.hasOwn(actions, earlier)) {
        throw new TemplateError(`${what} starts after ${JSON.stringify(earlier)}, which is not an action`);
      }
      const before = parse(earlier);
      return Math.max(latest, before.atMs + before.durationMs);
    }, 0);
    const parameters = stringsByName(action["parameters"], `"parameters" of ${what}`);
    const [targetName] = Object.values(stringsByName(action["targets"], `"targets" of ${what}`));
    if (targetName !== undefined && !Object.hasOwn(targets, targetName)) {
      throw new TemplateError(`${what} has the target "${targetName}", which "targets" does not define`);
    }
    const target = targetName === undefined ? undefined
      : parseTarget(targets[targetName], `the target "${targetName}"`);
    const parsed = { name, actionId, parameters, target, atMs, durationMs: durationOf(parameters, what) };
    parsedByName.set(name, parsed);
    return parsed;
  };
  return names.map(parse).toSorted((one, other) => one.atMs - other.atMs);
}

function durationOf(parameters: FisAction["parameters"], what: string): number {
  const text = parameters["duration"] ?? parameters["startInstancesAfterDuration"];
  if (text === undefined) return 0;
  const parts = /^P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d+)?)S)?)?$/.exec(text);
  if (parts === null) {
    throw new TemplateError(`the duration of ${what} must be in ISO 8601, such as PT5M, not ${JSON.stringify(text)}`);
  }
  const [, days = 0, hours = 0, minutes = 0, seconds = 0] = parts;
  return (((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000;
}

function parseTarget(value: unknown, what: string): FisTarget {
  const target = objectOf(value, what);
  const filters = listOf(target["filters"], `"filters" of ${what}`)
    .map((each) => objectOf(each, `a filter of ${what}`));
  const filtered = filters.filter(({ path }) => typeof path === "string" && /AvailabilityZone(Id)?$/i.test(path))
    .flatMap(({ values }) => listOf(values, `"values" in a filter of ${what}`));
  const { availabilityZoneIdentifier } = stringsByName(target["parameters"], `"parameters" of ${what}`);
  return {
    arns: listOf(target["resourceArns"], `"resourceArns" of ${what}`).filter((arn) => typeof arn === "string"),
    tags: stringsByName(target["resourceTags"], `"resourceTags" of ${what}`),
    zones: [...filtered.filter((zone) => typeof zone === "string"), ...splitList(availabilityZoneIdentifier)],
    selectsAll: ["ALL", "PERCENT(100)", undefined].includes(target["selectionMode"] as string | undefined),
  };
}

/** AWS's scenarios have an alarm with an empty value as a placeholder. */
function parseStopCondition(condition: unknown): readonly string[] {
  const { source, value = "" } = stringsByName(condition, "a stop condition");
  if (source === "aws:cloudwatch:alarm") return value === "" ? [] : [alarmNameOf(value)];
  if (source === "none") return [];
  throw new TemplateError('the source of a stop condition must be "none" or "aws:cloudwatch:alarm"');
}

/** The account and the region of the ARN are those of the team's AWS account, so only the name is used. */
export function alarmNameOf(arn: string): string {
  return arn.replace(/^arn:(?:[^:]*:){4}alarm:/, "");
}

/** Splits a comma-separated parameter. */
export function splitList(text: string | undefined): readonly string[] {
  return (text ?? "").split(",").map((part) => part.trim()).filter((part) => part !== "");
}

/** Returns an object whose values are strings. Numbers and booleans, which people write by hand, are converted. */
export function stringsByName(value: unknown, what: string): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(objectOf(value, what)).map(([name, each]) => {
    if (typeof each === "object") throw new TemplateError(`"${name}" in ${what} must be a string`);
    return [name, String(each)];
  }));
}

function objectOf(value: unknown, what: string): Members {
  if (value === undefined || value === null) return {};
  if (!isObject(value)) throw new TemplateError(`${what} must be an object`);
  return value;
}

function listOf(value: unknown, what: string): readonly unknown[] {
  if (value === undefined || value === null) return [];
  if (!Array.isArray(value)) throw new TemplateError(`${what} must be a list`);
  return value;
}

function isObject(value: unknown): value is Members {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
