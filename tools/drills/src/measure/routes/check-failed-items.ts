// Looks at what failed requests have left in DynamoDB. A request that was refused although all of it is stored has
// misled its user. One that has left only some of its items is a warning, because another attempt may complete it.
import { commonest, commonestText, isAccepted, type CheckContext, type Symptom } from "./check-context.ts";
import type { ItemState, Route } from "./item-states.ts";
import { partsOfState } from "./show-operation.ts";

/** These statuses leave open whether the request has had an effect. */
const undecidedStatuses: readonly number[] = [408, 429, 499];

/** `states` are those of the route's failed requests, and `of` is the number of all its requests. */
export function checkFailedItems(
  context: CheckContext,
  { name, norm, normal }: Route,
  states: readonly ItemState[],
  of: number,
): readonly Symptom[] {
  const finding = (members: readonly ItemState[], rest: Pick<Symptom, "type" | "level" | "message">) => {
    const [first] = members;
    return first === undefined || isAccepted(context, { type: rest.type, route: name, table: null })
      ? []
      : [
          {
            ...rest,
            route: name,
            table: null,
            attributes: [],
            count: members.length,
            of,
            normal: partsOfState(normal),
            examples: members.map(partsOfState),
            message: `${members.length} of ${of} ${name} ${rest.message}`,
          },
        ];
  };
  const lackOf = (state: ItemState) => norm.deviationsOf(state).find(({ type }) => type === "lost")?.found;
  const { partial = [], complete = [] } = Object.groupBy(
    states.filter(({ stateByTable }) => stateByTable.size > 0),
    (state) => (lackOf(state) === undefined ? "complete" : "partial"),
  );
  const { repeated = [], single = [] } = Object.groupBy(complete.filter(wasRefused), ({ trace }) =>
    trace.last.attempt > 1 ? "repeated" : "single",
  );
  // Without a bad call, the service may store what it refuses by design.
  const explained = single.filter((state) => problemOf(state) !== undefined);
  const problem = commonest(explained.map(problemOf));
  const following = explained.filter((state) => problemOf(state) === problem).length;
  // Some items are found only by a value of the response, which a failed request lacks.
  const isOneCall = new Set(normal.trace.writes.map(({ began }) => began)).size === 1;
  const mayLackWrites = ({ trace }: ItemState): boolean =>
    !isOneCall || trace.values.length >= normal.trace.values.length;
  const incomplete = partial.filter(mayLackWrites);
  const statusOf = (members: readonly ItemState[]) => commonestText(members.map(({ trace }) => trace.last.status));
  return [
    ...finding(explained, {
      type: "wrong",
      level: "error",
      message:
        `were refused with ${statusOf(explained)}, but are stored. ` +
        `${following < explained.length ? `${following} of them` : "They"} followed ${problem}.`,
    }),
    ...finding(repeated, {
      type: "wrong",
      level: "warning",
      message:
        `were refused with ${statusOf(repeated)} when their users repeated them, because an earlier attempt ` +
        "had been stored. Those users were never told of a success.",
    }),
    ...finding(incomplete, {
      type: "never completed",
      level: "warning",
      message: `failed after only some of their writes, and left ${commonestText(incomplete.map(lackOf))}.`,
    }),
  ];
}

function wasRefused({
  trace: {
    last: { failure, status },
  },
}: ItemState): boolean {
  return failure === "status" && status >= 400 && status < 500 && !undecidedStatuses.includes(status);
}

function problemOf({ trace }: ItemState): string | undefined {
  return trace.writes.find(({ isApplied, problem }) => isApplied && problem !== undefined)?.problem;
}
