// Reads a drill file (YAML) into a Drill, or says in one sentence, with its line, what is wrong with it.
// docs/guides/drills.md describes the form; the fields of a fault are those of packages/faults.
import { seedMax } from "@azimuth/faults/catalog.ts";
import { isSeed, parseFault } from "@azimuth/faults/parse-fault.ts";
import { LineCounter, parseDocument } from "yaml";
import { lastEndMs, type Assertion, type Drill, type DrillStep } from "../drill.ts";
import { loadNames } from "../load/load-names.ts";
import { parseIgnoreRule, type IgnoreRule } from "../findings/group-findings.ts";
import { parseDuration } from "./duration.ts";
import { Fields, DrillFileError, readAmount, readText } from "./yaml-fields.ts";
import { excessOfYaml } from "./yaml-limits.ts";

export type DrillFile =
  | { readonly kind: "drill"; readonly drill: Drill }
  | { readonly kind: "mistake"; readonly line: number; readonly sentence: string };

const steadyMsDefault = 5_000;
const recoveryMsDefault = 10_000;
const durationExample = "a duration like 500ms, 10s or 2min";
/** A drill that lasts longer keeps more requests than anybody can look through. */
const drillMsMax = 3_600_000;
const perSecondMax = 2_000;

export function readDrillFile(text: string): DrillFile {
  const excess = excessOfYaml(text);
  if (excess !== undefined) return { kind: "mistake", line: 1, sentence: excess };
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, logLevel: "error" });
  const [error] = document.errors;
  if (error !== undefined) {
    const sentence = `this is no YAML: ${error.message.split(/ at line |\n/)[0]}`;
    return { kind: "mistake", line: lines.linePos(error.pos[0]).line, sentence };
  }
  try {
    return { kind: "drill", drill: readDrill(new Fields(document.contents, "a drill", lines), lines) };
  } catch (mistake) {
    if (!(mistake instanceof DrillFileError)) throw mistake;
    return { kind: "mistake", line: mistake.line, sentence: mistake.message };
  }
}

function readDrill(fields: Fields, lines: LineCounter): Drill {
  const drill: Drill = {
    name: fields.require("name", "a text", readText),
    description: fields.read("description", "a text", readText) ?? "",
    load: fields.node("load") === undefined ? undefined : readLoad(new Fields(fields.node("load"), "load", lines)),
    ...readApplication(fields),
    ...readChoices(fields, lines),
    steadyMs: fields.read("steady", durationExample, parseDuration) ?? steadyMsDefault,
    steps: fields.list("steps").map((node) => readStep(new Fields(node, "a step", lines, fields.line))),
    recoveryMs: fields.read("recovery", durationExample, parseDuration) ?? recoveryMsDefault,
    claims: fields.list("claims").map((node) => readAssertion(new Fields(node, "a claim", lines, fields.line))),
  };
  fields.end();
  if (drill.load !== undefined && drill.run !== undefined) {
    throw fields.mistake("run", 'a drill has "load" or "run", not both: the application replaces the built-in load');
  }
  if (drill.steadyMs + lastEndMs(drill.steps) + drill.recoveryMs > drillMsMax) {
    throw new DrillFileError(fields.line, "a drill lasts an hour at most");
  }
  return drill;
}

function readApplication(fields: Fields): Pick<Drill, "setup" | "run" | "mayExit"> {
  const readWords = (value: unknown): readonly string[] | undefined =>
    (Array.isArray(value) && value.length > 0 && value.every((word) => typeof word !== "object")
      ? value.map(String) : undefined);
  return given({
    setup: fields.read("setup", "a command for the shell", readText),
    run: fields.read("run", "a command for the shell, or a list of words", (value) =>
      readText(value) ?? readWords(value)),
    mayExit: fields.read("mayExit", "true or false", (value) => (typeof value === "boolean" ? value : undefined)),
  });
}

function readChoices(fields: Fields, lines: LineCounter): Pick<Drill, "seed" | "ignore"> {
  const ignore = fields.list("ignore").map((node): IgnoreRule => {
    const own = new Fields(node, "a rule to ignore", lines, fields.line);
    const rule = parseIgnoreRule(Object.fromEntries(own.names().map((name) => [name, own.value(name)])));
    if (typeof rule === "string") throw new DrillFileError(own.line, rule);
    return rule;
  });
  return given({
    seed: fields.read("seed", `a whole number from 0 to ${seedMax}`, (value) => (isSeed(value) ? value : undefined)),
    ignore: ignore.length === 0 ? undefined : ignore,
  });
}

/** Leaves out the fields that the file does not have. */
function given<Values extends object>(values: Values): Partial<Values> {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)) as Partial<Values>;
}

function readLoad(fields: Fields): Drill["load"] {
  const [name = "", ...more] = fields.names();
  if (!(loadNames as readonly string[]).includes(name) || more.length > 0) {
    throw fields.mistake(name, `load is one of ${loadNames.join(", ")} with its rate, such as "shop: 20"`);
  }
  const perSecond = fields.require(name, `a number per second, up to ${perSecondMax}`, (value) => {
    const amount = readAmount(value);
    return amount === undefined || amount === 0 || amount > perSecondMax ? undefined : amount;
  });
  return { name, perSecond };
}

/** `- { at: 0s, fault: kill, target: az-2, for: 10s }` */
function readStep(fields: Fields): DrillStep {
  const atMs = fields.read("at", durationExample, parseDuration);
  const forMs = fields.read("for", durationExample, parseDuration);
  const kind = fields.require("fault", "the kind of a fault, such as kill", readText);
  const others = fields.names().filter((name) => !["at", "for", "fault"].includes(name));
  const details = Object.fromEntries(others.map((name) => [name, fields.value(name)]));
  const parsed = parseFault({ ...details, kind, ...(forMs === undefined ? {} : { forMs }) });
  if (parsed.kind === "invalid") throw fields.mistake("fault", withoutStop(parsed.message));
  if (forMs === undefined && kind !== "restart" && kind !== "failed-sync") {
    throw fields.mistake("fault", `say how long the fault "${kind}" lasts, such as "for: 10s"`);
  }
  return { atMs, fault: parsed.spec };
}

const assertionReaders: Readonly<Record<string, (fields: Fields) => Assertion>> = {
  errors: (fields) =>
    ({ kind: "errors", percentMax: fields.require("errors", "a share like 0.5%", readPercent) }),
  latency: (fields) => {
    const [, percentile = "", limit = ""] = /^p(\d{1,2}(?:\.\d+)?) (.+)$/.exec(String(fields.value("latency"))) ?? [];
    const msMax = parseDuration(limit);
    if (msMax === undefined) throw fields.mistake("latency", "latency is a percentile and a limit, such as p99 2s");
    return { kind: "latency", percentile: Number(percentile), msMax };
  },
  outage: (fields) => ({ kind: "outage", msMax: fields.require("outage", durationExample, parseDuration) }),
  recovery: (fields) => ({ kind: "recovery", msMax: fields.require("recovery", durationExample, parseDuration) }),
  mistakes: (fields) => ({ kind: "mistakes", most: fields.require("mistakes", "a number, such as 0", readAmount) }),
  warnings: (fields) => ({ kind: "warnings", most: fields.require("warnings", "a number, such as 0", readAmount) }),
  query: (fields) => {
    const statement = fields.require("query", "a PartiQL statement", readText);
    if (fields.node("rows") === undefined) throw fields.mistake("query", 'a query needs "rows": what it must find');
    fields.list("rows");
    return { kind: "query", statement, rows: fields.value("rows") as readonly unknown[] };
  },
  command: (fields) => ({ kind: "command", command: fields.require("command", "a command for the shell", readText) }),
};

function readAssertion(fields: Fields): Assertion {
  const names = fields.names();
  const kind = names.find((name) => Object.hasOwn(assertionReaders, name));
  const read = kind === undefined ? undefined : assertionReaders[kind];
  if (read === undefined) {
    const known = Object.keys(assertionReaders).join(", ");
    throw fields.mistake(names[0] ?? "", `there is no claim "${names[0] ?? ""}"; there are ${known}`);
  }
  const claim = read(fields);
  fields.end();
  return claim;
}

function readPercent(value: unknown): number | undefined {
  const [, amount] = /^(\d+(?:\.\d+)?) ?%?$/.exec(String(value)) ?? [];
  return amount === undefined || Number(amount) > 100 ? undefined : Number(amount);
}

function withoutStop(sentence: string): string {
  return sentence.replace(/\.$/, "");
}
