// Finds the varied fields whose label depends on the file: a step's `percent` is a fault rate, except for a clock.
import { isMap, isSeq, type YAMLMap } from "yaml";
import { keysOf, type FieldWords } from "./field-names.ts";

/** Returns undefined if all the varied fields of this file have their usual meaning. */
export function fieldWordsOf(root: YAMLMap): FieldWords | undefined {
  const [vary, variants]: unknown[] = [root.get("vary"), root.get("variants")];
  const varied = new Map(
    isMap(vary) ? vary.items.map(({ key, value }) => [keysOf(String(key)).join("."), { key, value }]) : [],
  );
  const entries = [...varied].flatMap(([path, { key }]) => {
    const step = /^steps\.(\d+)\.percent$/.exec(path)?.[1];
    if (step === undefined) return [];
    const faultIn = (node: unknown): unknown =>
      isMap(node) ? node.getIn(["steps", Number(step), "fault"]) : undefined;
    const listed = varied.get(`steps.${step}.fault`)?.value;
    const faults = isSeq(listed)
      ? listed.items.map(String)
      : (isSeq(variants) ? variants.items : [root]).map((each) => faultIn(each) ?? faultIn(root));
    const drifts = faults.filter((fault) => fault === "clock-drift").length;
    return drifts === 0 ? [] : [[String(key), drifts === faults.length ? "clock drift (%)" : "percentage"] as const];
  });
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
