// Tests that of several faults in one request the answer tells the one that comes first in error-order.ts and
// other-error-order.ts. They are written by hand, so that a change of the router's tables of rules shows here.
import { test } from "node:test";
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { routerOperations, streamOperations } from "@azimuth/operations/registry.ts";
import { complaintOrder, type Fault, type Order } from "./error-order.ts";
import { LocalTables } from "./local-table.ts";
import { otherComplaintOrder } from "./other-error-order.ts";

const { context } = new LocalTables();
const operations = new Map([...routerOperations, ...streamOperations]);
const orders = { ...complaintOrder, ...otherComplaintOrder };

test("every operation that has members has an order", () => {
  assert.deepEqual(
    [...operations.keys()].filter((name) => !(name in orders)),
    ["DescribeEndpoints", "DescribeLimits"],
  );
});

for (const [operation, order] of Object.entries(orders)) {
  const steps = order.faults.flatMap((step, at) => step.map((each) => ({ ...each, at })));

  test(`${operation} tells of two faults the first`, () => {
    assert.match(answer(operation, order, []), order.otherwise ?? /^$/);
    for (const [at, first] of steps.entries()) {
      for (const second of steps.slice(at)) assertFirst(operation, order, [first, second]);
    }
  });

  if (steps.length < 3) continue;
  test(`${operation} tells of many faults the first`, () => {
    fc.assert(
      fc.property(fc.subarray(steps, { minLength: 3, maxLength: Math.min(6, steps.length) }), (faults) =>
        assertFirst(operation, order, faults),
      ),
      { seed: 17, numRuns: 200 },
    );
  });
}

/** `faults` in their order. Of those that want the same member otherwise, the later ones are left out. */
function assertFirst(operation: string, order: Order, faults: readonly (Fault & { readonly at: number })[]): void {
  const taken = faults.filter((fault, at) =>
    faults.slice(0, at).every((other) => other === fault || agree(fault.members, other.members)),
  );
  const told = answer(operation, order, taken);
  for (const { at, says } of taken) {
    assert.equal(
      told.includes(says),
      at === taken[0]!.at,
      `${taken.map((each) => each.says).join(" | ")}: ${told.slice(0, 500)}`,
    );
  }
  const places = taken.map(({ says }) => told.indexOf(says)).filter((place) => place >= 0);
  assert.deepEqual(
    places,
    places.toSorted((left, right) => left - right),
    `in one message: ${told.slice(0, 500)}`,
  );
}

function agree(one: unknown, other: unknown): boolean {
  return (
    isObject(one) &&
    isObject(other) &&
    Object.keys(one).every((name) => !(name in other) || agree(one[name], other[name]))
  );
}

function answer(operation: string, { right }: Order, faults: readonly Fault[]): string {
  const request = faults.reduce<unknown>((joint, { members }) => joined(joint, members), right);
  try {
    operations.get(operation.split(",")[0]!)!.parse(request, context);
    return "";
  } catch (error) {
    if (error instanceof DynamoDbException) return error.message;
    throw error;
  }
}

/** What is undefined in `members` is taken away. */
function joined(right: unknown, members: unknown): unknown {
  if (!isObject(members)) return members;
  const joint: Record<string, unknown> = { ...(right as object) };
  for (const name in members) joint[name] = joined(joint[name], members[name]);
  return Array.isArray(right)
    ? Object.values(joint)
    : Object.fromEntries(Object.entries(joint).filter(([, each]) => each !== undefined));
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
