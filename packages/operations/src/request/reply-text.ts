// Builds the JSON text of responses from members that are already JSON text, so that items need not be parsed. If a
// partition or the control plane rejected the request, it throws the exception that the client receives.
import { itemToJson } from "@azimuth/model/attribute-json.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { decodeItem } from "@azimuth/model/item-codec.ts";
import type { Outcome } from "../operation.ts";

/** Returns the JSON text of an object with the members that are not undefined. Their values are JSON text. */
export function objectText(members: { readonly [name: string]: string | undefined }): string {
  let text = "";
  for (const name in members) {
    const value = members[name];
    if (value === undefined) continue;
    text += `${text === "" ? "{" : ","}"${name}":${value}`;
  }
  return text === "" ? "{}" : `${text}}`;
}

/** Throws the exception for a command's result if that is an error, which is in `refused`. */
export function throwIfRejected(outcome: Pick<Outcome, "refused">): void {
  const { refused } = outcome;
  if (refused === undefined || refused === null) return;
  const members = {
    ...(refused.item === undefined ? {} : { Item: itemToJson(decodeItem(refused.item)) }),
    ...throttlingMembers(refused),
  };
  const status = refused.type === "InternalServerError" ? 500 : 400;
  throw new DynamoDbException(refused.type, refused.message, status, members);
}

/**
 * One of the exceptions spells the member differently. Reads of a hot key in an on-demand table are throttled without a
 * ThrottlingReason.
 */
function throttlingMembers({ type, reasons = [] }: NonNullable<Outcome["refused"]>): object {
  const isHotRead = type === "ThrottlingException" && reasons.some(({ reason }) => /ReadKeyRange/.test(reason));
  if (reasons.length === 0 || isHotRead) return {};
  return { [type === "ThrottlingException" ? "throttlingReasons" : "ThrottlingReasons"]: reasons };
}

export const conditionFailedMessage = "The conditional request failed";
