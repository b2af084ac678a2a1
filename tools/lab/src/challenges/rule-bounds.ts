// Evaluates a rule directly on values that the runs of a check do not reach: groups of other sizes, and logs or terms
// that are far apart. Each rule has two bounds, which follow from the Raft paper. Any rule between them is right, so an
// answer need not equal Raft's own. The draws have a fixed seed, so the verdict depends on the rule alone.
import { createSeededRandom } from "@azimuth/foundation/random.ts";
import { compileCondition, type Values } from "../rules/expression.ts";
import { isCondition, valuesByRule, type Rule, type RuleName } from "../rules/rules.ts";
import { numbersIn, usualSizes } from "./starts.ts";

const drawsPerSize = 5000;
const sizesMax = 40;
const groupSizeMax = 9;

/** Returns a sentence that names values for which the rule is wrong, if it finds any. It tries small ones first. */
export function refuteByValues(rule: Rule): string | undefined {
  const errorAt = compileBounds(rule);
  const random = createSeededRandom("values");
  const names = Object.keys(valuesByRule[rule.name]);
  const numbers = numbersIn(rule.text);
  const products = numbers.flatMap((one) => numbers.map((other) => one * other)).filter((product) => product < 1e12);
  const sizes = [...new Set([...usualSizes, 1e12, ...numbers, ...products])].slice(0, sizesMax).sort((a, b) => a - b);
  for (const [position, largest] of sizes.entries()) {
    const size = (): number => (random.chance(0.5) ? largest : random.pick(sizes.slice(0, position + 1)));
    const step = (): number => (random.chance(0.5) ? 0 : size()) + (random.chance(0.5) ? 0 : random.between(-2, 2));
    for (let draw = 0; draw < drawsPerSize; draw++) {
      const values: Record<string, number> = {};
      // A rule compares indexes with indexes and terms with terms, so each is often drawn near an earlier one.
      const earlierByKind = { index: [0], term: [0] };
      for (const name of names) {
        const earlier = name.endsWith("Index") ? earlierByKind.index : name.includes("Term") ? earlierByKind.term : [];
        if (earlier.length === 0) values[name] = random.between(0, isCondition(name) ? 1 : groupSizeMax);
        else earlier.push((values[name] = Math.abs(random.pick(earlier) + random.pick([-1, 1]) * step())));
      }
      if (values["votedFor"] !== undefined && random.chance(0.5)) values["votedFor"] = 0;
      if (rule.name === "append" && values["previousIndex"]! > values["myLastIndex"]!) values["myTermAtPrevious"] = -1;
      const error = errorAt(values);
      if (error !== undefined) return sentenceOf(error, values);
    }
  }
  return undefined;
}

interface Bounds {
  /** The values that can occur. */
  readonly occurs: string;
  /** Those for which it is safe to say yes. */
  readonly may: string;
  /** Those for which progress needs a yes, unless the rule gives it for the values that `instead` returns. */
  readonly must: string;
  readonly instead?: (values: Values) => Values | undefined;
}

const isRecent =
  "(candidateLastTerm > myLastTerm || candidateLastTerm == myLastTerm && candidateLastIndex >= myLastIndex)";

/** Half of an even group intersects every majority. A count grows by one, so it passes the half. */
const atHalf =
  (count: string): NonNullable<Bounds["instead"]> =>
  (values) => ({ ...values, [count]: Math.ceil(values["replicas"]! / 2) });

const boundsByRule: Record<RuleName, Bounds> = {
  vote: {
    occurs:
      "candidate > 0 && (myLastIndex == 0) == (myLastTerm == 0)" +
      " && (candidateLastIndex == 0) == (candidateLastTerm == 0)",
    // A vote that has been given may be repeated, whatever the logs are.
    may: `votedFor == candidate || votedFor == 0 && ${isRecent}`,
    // A candidate that gets no second response campaigns again in a new term.
    must: `votedFor == 0 && ${isRecent}`,
    // Of two replicas with equal logs, either may win.
    instead: (values) =>
      values["candidateLastTerm"] === values["myLastTerm"] && values["candidateLastIndex"] === values["myLastIndex"]
        ? { ...values, candidate: values["candidate"]! + 1 }
        : undefined,
  },
  append: {
    occurs:
      "(previousIndex == 0) == (previousTerm == 0) && (myLastIndex == 0) == (myLastTerm == 0)" +
      " && myTermAtPrevious <= myLastTerm && (previousIndex == 0) == (myTermAtPrevious == 0)" +
      " && (previousIndex > myLastIndex) == (myTermAtPrevious == -1)" +
      " && (previousIndex != myLastIndex || myTermAtPrevious == myLastTerm)",
    may: "myTermAtPrevious == previousTerm",
    must: "myTermAtPrevious == previousTerm",
  },
  commit: {
    occurs: "replicas > 0 && copies <= replicas && entryTerm > 0 && entryTerm <= currentTerm",
    // Only a log that ends with a term between the entry's and the leader's can win without an entry that half have.
    // There is no such term if the two are adjacent, and no such log if all have the entry or voted in every election.
    may: "2 * copies >= replicas && (entryTerm >= currentTerm - 1 || copies == replicas || replicas == 2)",
    must: "copies == floor(replicas / 2) + 1 && entryTerm == currentTerm",
    instead: atHalf("copies"),
  },
  read: {
    // Only the leader of a term sends heartbeats, so no other replica has more than its own confirmation.
    occurs:
      "confirmations > 0 && confirmations <= replicas && commitTerm <= currentTerm" +
      " && (isLeader ? currentTerm > 0 : confirmations == 1 && replicas > 1)",
    // Nothing was committed before term 1, so its leader knows of every commit.
    may:
      "isLeader && 2 * confirmations >= replicas" +
      " && (commitTerm == currentTerm || currentTerm == 1 || replicas == 1)",
    must: "isLeader && confirmations == floor(replicas / 2) + 1 && commitTerm == currentTerm",
    instead: atHalf("confirmations"),
  },
};

type RuleError = "unsafe" | "stalls";

/** Returns a function that says how the rule is wrong for some values, if they can occur and it is. */
export function compileBounds({ name, text }: Rule): (values: Values) => RuleError | undefined {
  const names = Object.keys(valuesByRule[name]);
  const types = new Map(names.map((value) => [value, isCondition(value) ? "condition" : "number"] as const));
  const { instead, ...bounds } = boundsByRule[name];
  const compile = (source: string) => compileCondition(source, types);
  const [holds, occurs, may, must] = [compile(text), compile(bounds.occurs), compile(bounds.may), compile(bounds.must)];
  return (values) => {
    if (!occurs(values)) return undefined;
    if (holds(values)) return may(values) ? undefined : "unsafe";
    return must(values) && !holds(instead?.(values) ?? values) ? "stalls" : undefined;
  };
}

function sentenceOf(error: RuleError, values: Values): string {
  const listed = Object.entries(values).map(([name, value]) => `${name} = ${isCondition(name) ? value === 1 : value}`);
  return error === "unsafe"
    ? `The rule holds for ${listed.join(", ")}, where that is not safe.`
    : `The rule does not hold for ${listed.join(", ")}, so the group can stop serving.`;
}
