// Reads drills (chaos experiments) and assertions that arrive over HTTP, in the format of a drill file. The console
// never runs a command for a caller, so it rejects the fields that would need one.
import {
  hasOwnCluster,
  isAlarmAssertion,
  isComparison,
  isUserAssertion,
  type Drill,
} from "@azimuth/drills/spec/drill.ts";
import type { Expectations } from "@azimuth/drills/run/observation.ts";
import { isJson } from "@azimuth/harness/data/item.ts";
import { ControlError } from "./control-error.ts";

const noFindings = { kind: "findings", max: 0 } as const;

/** Parses a drill given as YAML text or as an object. Returns an error message if it is invalid. */
export async function readDrillDocument(document: unknown): Promise<Drill | string> {
  if (typeof document !== "string" && !isJson(document)) return '"document" must be YAML text or an object.';
  const { readDrillFile } = await import("@azimuth/drills/spec/file/drill-file.ts");
  const read = readDrillFile(typeof document === "string" ? document : JSON.stringify(document));
  if (read.kind === "error") {
    const { line, message } = read;
    return typeof document === "string" ? `Line ${line}: ${message}.` : `${message.replace(/^./, capitalize)}.`;
  }
  return (await refusalOf(read.drill)) ?? read.drill;
}

/** Returns the reason why the console cannot run a drill, if there is one. */
export async function refusalOf(drill: Drill): Promise<string | undefined> {
  const { perSecondMax } = await import("@azimuth/runs/loads/all-loads.ts");
  const { varied, load } = drill;
  if (hasOwnCluster(drill) || varied !== undefined || (load?.perSecond ?? 0) > perSecondMax) {
    return `"cluster", "vary", "node: lose" and a load above ${perSecondMax} need \`azimuth simulate\`.`;
  }
  if (drill.simulatedSteps !== undefined) return "Random faults and the faults of clients need `azimuth simulate`.";
  if (isComparison(drill)) return '"variants" and "repeat" work only in `azimuth drill run`.';
  if (load?.script !== undefined) return 'A drill with a "script" works only in `azimuth drill run`.';
  const { setup, run, assertions } = drill;
  if ((setup ?? run) === undefined && assertions.every(({ kind }) => kind !== "command")) return undefined;
  return 'The control API runs no commands: "setup", "run" and "command" work only in `azimuth drill run`.';
}

/** Returns the reason why a drill cannot be judged without a service in the zones, if there is one. */
export function refusalWithoutService({ assertions }: Drill): string | undefined {
  return assertions.some(isUserAssertion) ? "An assertion about users needs a service, and there is none." : undefined;
}

/**
 * Parses the `expect` and `ignore` of a verdict. `expect` is a list of a drill's assertions, or one object that has
 * several. Findings (bugs found in the application) fail the verdict unless `expect` gives their limit.
 */
export async function readExpectations(expect: unknown, ignore: unknown): Promise<Expectations> {
  if (expect === undefined && ignore === undefined) return { assertions: [noFindings] };
  const listed = isJson(expect) ? splitAssertions(expect) : (expect ?? []);
  if (!Array.isArray(listed)) throw new ControlError(400, '"expect" must be an object or a list of assertions.');
  const drill = await readDrillDocument({ name: "expectations", assertions: listed, ignore: [ignore ?? []].flat() });
  if (typeof drill === "string") throw new ControlError(400, drill);
  const refusal = drill.assertions.some(isAlarmAssertion)
    ? 'The assertion "alarm" works only in a drill.'
    : refusalWithoutService(drill);
  if (refusal !== undefined) throw new ControlError(400, refusal);
  const hasLimit = drill.assertions.some(({ kind }) => kind === "findings");
  return { assertions: hasLimit ? drill.assertions : [noFindings, ...drill.assertions], ignore: drill.ignore };
}

function splitAssertions({ query, rows, ...others }: Readonly<Record<string, unknown>>): readonly unknown[] {
  const single = Object.entries(others).map(([name, value]) => ({ [name]: value }));
  return (query ?? rows) === undefined ? single : [...single, { query, rows }];
}

function capitalize(letter: string): string {
  return letter.toUpperCase();
}
