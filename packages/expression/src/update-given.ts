// Collects the values that an update writes, as far as they are known without the item. DynamoDB rejects some of these
// values (the wrong type for an index key, too many bytes) before it evaluates the condition, even if the condition
// would have failed.
import type { AttributeType, AttributeValue } from "@azimuth/model/attribute-value.ts";
import { valueSize } from "@azimuth/model/item-size.ts";
import type { Bindings } from "./bindings.ts";
import { topLevelName } from "./document-path.ts";
import { boundValue } from "./static-checks.ts";
import { forEachOperand, type Arithmetic, type Operand } from "./syntax-tree.ts";
import type { Update } from "./update.ts";
import { operandsOfAction } from "./update-check.ts";

export interface GivenAttribute {
  readonly name: string;
  readonly type: AttributeType;
  /** Absent when only its type is known: a sum, a joined list. */
  readonly value?: AttributeValue;
}

/** Returns the top-level attributes that get a value of a known type, which does not depend on another attribute. */
export function givenAttributes(update: Update, bindings: Bindings): readonly GivenAttribute[] {
  const given: GivenAttribute[] = [];
  for (const action of update.actions) {
    if (action.kind === "REMOVE" || action.path.elements.length > 1) continue;
    const known = knownValue(action.value, bindings);
    if (known !== undefined) given.push({ name: topLevelName(action.path, bindings), ...known });
  }
  return given;
}

function knownValue(value: Operand | Arithmetic, bindings: Bindings): Omit<GivenAttribute, "name"> | undefined {
  if (value.kind === "arithmetic") return { type: "N" };
  if (value.kind === "function") return value.name === "list_append" ? { type: "L" } : undefined;
  if (value.kind === "path") return undefined;
  const bound = boundValue(value.name, bindings);
  return { type: bound.type, value: bound };
}

/** Returns the bytes that SET may write: the names of its targets and the values in its clauses, used or not. */
export function givenSize(update: Update, bindings: Bindings): number {
  let size = 0;
  for (const action of update.actions) {
    if (action.kind !== "SET") continue;
    size += Buffer.byteLength(topLevelName(action.path, bindings));
    for (const operand of operandsOfAction(action)) {
      forEachOperand(operand, (part) => {
        if (part.kind === "value") size += valueSize(boundValue(part.name, bindings));
      });
    }
  }
  return size;
}
