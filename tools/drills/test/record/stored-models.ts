// Records and rehearses models of services that keep their data in one table, through the real watcher of calls.
import { Database } from "@azimuth/harness/data/database.ts";
import { Ending } from "@azimuth/harness/sleep.ts";
import { jsonResponse } from "@azimuth/problems/calls/responses.ts";
import type { HttpMessage, HttpOutcome } from "@azimuth/zonal-service/traffic/exchange.ts";
import { CallWatcher } from "../../src/run/record/call-watcher.ts";
import { Recorder } from "../../src/run/record/recording.ts";
import { rehearse, success } from "./models.ts";

/** Returns whether the item existed. "Create" is a Put on the condition that it does not. A Scan filters by `id`. */
export type Call = (
  action: "Get" | "Put" | "Create" | "Update" | "Delete" | "Scan" | "DeleteTable",
  id: string,
  line?: number,
) => Promise<boolean>;
export type StoredModel = (
  request: HttpMessage & { fields: Record<string, string> },
  call: Call,
  ids: ReadonlySet<string>,
) => Promise<Partial<HttpOutcome> | void>;
type Send = (line: string, fields?: object) => Promise<HttpOutcome>;

function start(model: StoredModel, seeded: readonly string[] = []) {
  const ids = new Set(seeded);
  const watcher = new CallWatcher(
    new Database(async (_, input) => {
      const keys = (input as { RequestItems?: { Notes: { Keys: { id: { S: string } }[] } } }).RequestItems?.Notes.Keys;
      return keys
        ? { Responses: { Notes: keys.filter(({ id }) => ids.has(id.S)) }, UnprocessedKeys: {} }
        : { Table: { KeySchema: [{ AttributeName: "id" }], AttributeDefinitions: [] }, TimeToLiveDescription: {} };
    }),
    [],
  );
  const call: Call = async (action, id, line = 1) => {
    const [existed, key, isPut] = [ids.has(id), { id: { S: id } }, action === "Put" || action === "Create"];
    const isOnTable = action === "Scan" || action === "DeleteTable";
    const filter = id === "" ? {} : { FilterExpression: "id = :id", ExpressionAttributeValues: { ":id": key.id } };
    await watcher.intercept({
      instance: "a",
      operation: isOnTable ? action : `${isPut ? "Put" : action}Item`,
      stack: [{ file: "app.js", line }],
      headers: {},
      closing: new Ending(),
      body: Buffer.from(
        JSON.stringify({ TableName: "Notes", ...(isOnTable ? filter : { [isPut ? "Item" : "Key"]: key }) }),
      ),
      async pass() {
        if (isOnTable) return jsonResponse({ Count: ids.size });
        if (action === "Get") return jsonResponse(existed ? { Item: key } : {});
        ids[action === "Delete" ? "delete" : "add"](id);
        return action === "Create" && existed
          ? jsonResponse({ __type: "a#ConditionalCheckFailedException" }, 400)
          : jsonResponse({});
      },
    });
    return existed;
  };
  const serve = async (message: HttpMessage): Promise<HttpOutcome> => ({
    ...success,
    ...(await model({ ...message, fields: JSON.parse(message.body ?? "{}") as Record<string, string> }, call, ids)),
  });
  return { watcher, serve, call };
}

export async function recordAndRehearse(
  model: StoredModel,
  use: (send: Send, call: Call) => Promise<unknown>,
  {
    isHar = false,
    replayed = model,
    seeded,
  }: { isHar?: boolean; replayed?: StoredModel; seeded?: readonly string[] } = {},
) {
  const [first, second, recorder] = [start(model, seeded), start(replayed, seeded), new Recorder()];
  await use(async (line, fields) => {
    const [[method = "", path = ""], readCalls] = [line.split(" "), first.watcher.watch()];
    const message = { method, path, headers: { "content-type": "application/json" }, body: JSON.stringify(fields) };
    const outcome = await first.serve(message);
    recorder.add({ message, outcome, began: 0, ended: 0 }, isHar ? undefined : readCalls("a"));
    return outcome;
  }, first.call);
  const { requests, otherCalls } = isHar
    ? { requests: recorder.requests, otherCalls: undefined }
    : recorder.finish(first.watcher.calls);
  return rehearse(requests, second.serve, { otherCalls, watchCalls: second.watcher.watch });
}
