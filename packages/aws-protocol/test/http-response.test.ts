// Tests the form of HTTP responses: errors, their types and messages.
import assert from "node:assert/strict";
import { test } from "node:test";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { errorResponse, parseDocument } from "../src/http-response.ts";

test("an error has its qualified type, its members and its message", () => {
  const exception = new DynamoDbException("ConditionalCheckFailedException", "The conditional request failed", 400, {
    Item: { a: { S: "1" } },
  });
  const { status, body } = errorResponse(exception);
  assert.equal(status, 400);
  assert.deepEqual(JSON.parse(body as string), {
    __type: "com.amazonaws.dynamodb.v20120810#ConditionalCheckFailedException",
    Item: { a: { S: "1" } },
    message: "The conditional request failed",
  });
});

test("some exceptions spell the message with a capital, and an empty one is left out", () => {
  const members = (type: string, message: string) =>
    Object.keys(JSON.parse(errorResponse(new DynamoDbException(type, message)).body as string) as object);
  for (const type of ["TransactionCanceled", "TransactionInProgress", "IdempotentParameterMismatch"]) {
    assert.deepEqual(members(`${type}Exception`, "No"), ["__type", "Message"]);
  }
  assert.deepEqual(members("ValidationException", "No"), ["__type", "message"]);
  assert.deepEqual(members("SerializationException", ""), ["__type"]);
});

test("a document is parsed, and invalid bytes are distinguished from null", () => {
  assert.deepEqual(parseDocument(Buffer.from('{"a":[1]}')), { document: { a: [1] } });
  assert.deepEqual(parseDocument(Buffer.from("null")), { document: null });
  for (const text of ["", "{", "{'a':1}", "undefined"]) assert.equal(parseDocument(Buffer.from(text)), undefined);
  const broken = Buffer.concat([Buffer.from('{"a":"'), Buffer.from([0xff]), Buffer.from('"}')]);
  assert.equal(parseDocument(broken), undefined, "not UTF-8");
});
