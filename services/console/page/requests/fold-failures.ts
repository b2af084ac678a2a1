// Folds the repeated failures in a trace, because a router may retry dozens of times during an election.
import type { TraceSpan } from "@azimuth/tracing/trace-types.ts";

/** The shortest series that is folded. */
const foldedMin = 3;

/** Groups each series of failed siblings of one name, with their descendants. Any other span is a group of its own. */
export function foldFailures(spans: readonly TraceSpan[]): TraceSpan[][] {
  const groups: TraceSpan[][] = [];
  for (let index = 0; index < spans.length;) {
    const first = spans[index]!;
    const isAlike = (span: TraceSpan) => span.isError && span.depth === first.depth && span.name === first.name;
    const after = spans.findIndex((span, at) => at > index && span.depth <= first.depth && !isAlike(span));
    const series = spans.slice(index, after === -1 ? undefined : after);
    const group = first.isError && series.filter(isAlike).length >= foldedMin ? series : [first];
    groups.push(group);
    index += group.length;
  }
  return groups;
}
