// Generates mutants of the right rules, and decides by argument, without a run, which of them are right too.
import { createSeededRandom, type Random } from "@azimuth/foundation/random.ts";
import { compileBounds } from "../src/challenges/rule-bounds.ts";
import { numbersIn } from "../src/challenges/starts.ts";
import { valuesByRule, type RuleName } from "../src/rules/rules.ts";

/** The right rules, as clauses that are joined by &&. */
const clausesByRule: Record<RuleName, readonly string[]> = {
  vote: [
    "votedFor == 0 || votedFor == candidate",
    "candidateLastTerm > myLastTerm || candidateLastTerm == myLastTerm && candidateLastIndex >= myLastIndex",
  ],
  append: ["previousIndex <= myLastIndex", "myTermAtPrevious == previousTerm"],
  commit: ["copies > replicas / 2", "entryTerm == currentTerm"],
  read: ["isLeader", "confirmations > replicas / 2", "commitTerm == currentTerm"],
};
const comparisons = ["==", "!=", "<", "<=", ">", ">="];

/** Returns distinct mutants. Half have a changed token, and half an exception for some values. */
export function mutantsOf(rule: RuleName, count: number, seed: string): readonly string[] {
  const random = createSeededRandom(`${seed}/${rule}`);
  const names = Object.keys(valuesByRule[rule]).filter((name) => name !== "isLeader");
  const join = (clauses: readonly string[]): string => clauses.map((clause) => `(${clause})`).join(" && ");
  const clauses = clausesByRule[rule];
  const mutants = new Set<string>();
  while (mutants.size < count) {
    const [position, name] = [random.integer(clauses.length), random.pick(names)];
    const isCount = ["copies", "confirmations", "replicas"].includes(name);
    const numbers = isCount ? [1, 2, 3, 4, 5] : [0, 1, 2, 3, 7, 50, 777, 123_456];
    const guard = `${name} ${random.pick(["==", "==", ">", "<"])} ${random.pick(numbers)}`;
    const exceptions = [
      join(clauses.with(position, `${clauses[position]} || ${guard}`)),
      `${join(clauses)} || ${guard}`,
      `${join(clauses)} && !(${guard})`,
    ];
    const mutant = random.chance(0.5) ? changeToken(random, join(clauses), names) : random.pick(exceptions);
    if (mutant !== join(clauses)) mutants.add(mutant);
  }
  return [...mutants];
}

function changeToken(random: Random, text: string, names: readonly string[]): string {
  const { 0: token, index } = random.pick([...text.matchAll(/\w+|[=!<>]=?|&&|\|\|/g)]);
  const choices =
    token === "isLeader"
      ? ["true", "!isLeader"]
      : comparisons.includes(token)
        ? comparisons
        : token === "&&" || token === "||"
          ? ["&&", "||"]
          : /^\d/.test(token)
            ? ["1", "2", "3", "4"]
            : [
                ...names,
                `(${token} + 1)`,
                `(${token} - 1)`,
                `(${token} + 2)`,
                `(${token} - 2)`,
                `(2 * ${token})`,
                `floor(${token} / 2)`,
              ];
  return text.slice(0, index) + random.pick(choices) + text.slice(index + token.length);
}

/** Returns whether a rule is between its bounds in the groups of the runs, for small values and its own numbers. */
export function argue(rule: RuleName, text: string): boolean {
  const names = Object.keys(valuesByRule[rule]);
  const errorAt = compileBounds({ name: rule, text });
  const pool = [
    ...new Set([
      0,
      1,
      2,
      3,
      4,
      5,
      ...numbersIn(text).flatMap((number) => [number - 1, number, number + 1, number + 2]),
    ]),
  ];
  const values = Object.fromEntries(names.map((name) => [name, 0]));
  const isWithin = (position: number): boolean => {
    const name = names[position];
    if (name === undefined) return errorAt(values) === undefined;
    const choices = { isLeader: [0, 1], replicas: [3, 5], myTermAtPrevious: [-1, ...pool] }[name] ?? pool;
    return choices.every((value) => {
      values[name] = value;
      return isWithin(position + 1);
    });
  };
  return isWithin(0);
}
