// Reads the parameters of statements. Their errors always use the older validator's messages (../older-layer.ts).
import { parseValue, type Json } from "@azimuth/model/attribute-json.ts";
import type { AttributeValue } from "@azimuth/model/attribute-value.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { refuseValue } from "../request/older-values.ts";

export function readParameters(sent: readonly Json[] = []): readonly AttributeValue[] {
  return sent.map((value) => {
    try {
      return parseValue(value);
    } catch (error) {
      if (error instanceof DynamoDbException) refuseValue(value);
      throw error;
    }
  });
}
