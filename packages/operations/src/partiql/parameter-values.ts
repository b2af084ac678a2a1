// Reads the parameters of statements. Their errors always use the messages of the older of DynamoDB's two request
// validators (../older-validator.ts).
import { parseValue, type Json } from "@azimuth/model/attribute-json.ts";
import type { AttributeValue } from "@azimuth/model/attribute-value.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { validateValue } from "../request/older-values.ts";

export function readParameters(sent: readonly Json[] = []): readonly AttributeValue[] {
  return sent.map((value) => {
    try {
      return parseValue(value);
    } catch (error) {
      if (error instanceof DynamoDbException) validateValue(value);
      throw error;
    }
  });
}
