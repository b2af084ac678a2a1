// The code that all reads share: projects an item on the storage node, before it is sent to the router.
import { decodeItem, encodeItem } from "@azimuth/model/item-codec.ts";
import { compileProjection, projectItem } from "@azimuth/expression/projection.ts";
import { bindPlaceholders, type CommandPlaceholders } from "../request/expressions.ts";

/** The members of a read command that hold its projection. */
export interface Projected extends CommandPlaceholders {
  readonly projection: string | undefined;
}

/** Returns a function that projects a stored item. Without a projection, it returns the stored bytes unchanged. */
export function projector(command: Projected): (stored: Uint8Array) => Uint8Array {
  if (typeof command.projection !== "string") return (stored) => stored;
  const projection = compileProjection(command.projection);
  const bindings = bindPlaceholders(command);
  return (stored) => encodeItem(projectItem(projection, bindings, decodeItem(stored)));
}
