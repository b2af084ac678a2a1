// Reads the two kinds of JSON document that hold the items of one or more tables under the tables' names:
//
//   a request of BatchWriteItem   {"Music": [{"PutRequest": {"Item": …}}]}, also within {"RequestItems": …}
//   a model of NoSQL Workbench    {"DataModel": [{"TableName": "Music", "TableData": […], "TableFacets": […]}]}
import { isJsonObject, type Json, type JsonObject } from "@azimuth/model/attribute-json.ts";
import type { KeyAttribute, KeySchema } from "@azimuth/model/table.ts";
import { rejectDamage } from "../decode-text.ts";
import { FileProblem } from "../file-problem.ts";
import { documentLengthMax, figure } from "../limits.ts";
import type { ReadRow } from "../read-row.ts";
import { objectsInRow } from "./brackets.ts";
import { parseJson, typedItem } from "./read-json.ts";

export interface DocumentTable {
  readonly name: string;
  /** The key schema, which only a Workbench model has. */
  readonly key?: KeySchema | undefined;
  readonly indexes: readonly DocumentIndex[];
  readonly rows: readonly ReadRow[];
}

/** A global index of a Workbench model. It is not validated. */
export interface DocumentIndex {
  readonly name: string;
  readonly partition: readonly KeyAttribute[];
  readonly sort: readonly KeyAttribute[];
  /** The Projection of CreateTable. */
  readonly projection: Json;
}

const prefixLength = 64 * 1024;
/** Tables without requests may come before the first request. */
const requestPrefix = /^\{("RequestItems":\{)?("[^"]+":\[\],)*"[^"]+":\[\{"(Put|Delete)Request":\{/;
const modelPrefix = /^\{.*?"DataModel":\[\{/;

/** Returns undefined if the text is neither kind of document, after reading only its beginning. */
export async function readTableDocument(chunks: AsyncIterable<string>): Promise<readonly DocumentTable[] | undefined> {
  let text = "";
  let kind: ReturnType<typeof kindOf>;
  for await (const chunk of chunks) {
    text += chunk;
    if (text.length < prefixLength) continue;
    kind ??= kindOf(text);
    if (kind === undefined) return undefined;
    if (text.length <= documentLengthMax) continue;
    throw new FileProblem(`The ${kind} is longer than the limit of ${figure(documentLengthMax)} characters`);
  }
  kind ??= kindOf(text);
  if (kind === undefined) return undefined;
  rejectDamage(text, "It");
  const documents = (objectsInRow(text) ?? [text]).map(parseJson).map(objectIn);
  if (kind === "request file") return tablesOfRequests(documents);
  const tables = documents.flatMap((model) => listIn(model["DataModel"])).map(objectIn);
  return tables.length > 0 && tables.every((table) => "KeyAttributes" in table) ? tables.map(tableOfModel) : undefined;
}

function kindOf(text: string): "request file" | "model" | undefined {
  const prefix = text.slice(0, prefixLength).replaceAll(/\s+/g, "");
  if (requestPrefix.test(prefix)) return "request file";
  return modelPrefix.test(prefix) && prefix.includes('"KeyAttributes":{') ? "model" : undefined;
}

function tablesOfRequests(documents: readonly JsonObject[]): readonly DocumentTable[] {
  const rowsByTable = new Map<string, ReadRow[]>();
  for (const document of documents) {
    const tables = isJsonObject(document["RequestItems"]) ? document["RequestItems"] : document;
    for (const [name, requests] of Object.entries(tables)) {
      if (!Array.isArray(requests)) throw new FileProblem(`The requests for ${name} are not a list`);
      const rows = rowsByTable.get(name) ?? [];
      rowsByTable.set(name, rows);
      for (const request of requests.map(objectIn)) {
        const place = `request ${rows.length + 1} for ${name}`;
        const problem = "It is not a PutRequest, and an import only puts items";
        const put = request["PutRequest"];
        rows.push(put === undefined ? { place, problem, source: request } : rowOf(objectIn(put)["Item"], place));
      }
    }
  }
  return Array.from(rowsByTable, ([name, rows]) => ({ name, rows, indexes: [] }));
}

function tableOfModel(table: JsonObject): DocumentTable {
  const name = textIn(table["TableName"]);
  const rowsIn = (holder: JsonObject, holderName: string): readonly ReadRow[] =>
    listIn(holder["TableData"]).map((item, at) => rowOf(item, `item ${at + 1} of ${holderName}`));
  const facets = listIn(table["TableFacets"]).map(objectIn);
  const keys = objectIn(table["KeyAttributes"]);
  const partition = keyAttributeIn(keys["PartitionKey"]);
  return {
    name,
    key: partition && { partition, sort: keyAttributeIn(keys["SortKey"]) },
    indexes: listIn(table["GlobalSecondaryIndexes"]).map(objectIn).map(indexOfModel),
    rows: [...rowsIn(table, name), ...facets.flatMap((each) => rowsIn(each, `facet ${textIn(each["FacetName"])}`))],
  };
}

function indexOfModel(index: JsonObject): DocumentIndex {
  const attributes = (role: string): readonly KeyAttribute[] =>
    [objectIn(index["KeyAttributes"])[role]].flat().flatMap((json) => keyAttributeIn(json) ?? []);
  return {
    name: textIn(index["IndexName"]),
    partition: attributes("PartitionKey"),
    sort: attributes("SortKey"),
    projection: index["Projection"] ?? { ProjectionType: "ALL" },
  };
}

function keyAttributeIn(json: Json): KeyAttribute | undefined {
  const { AttributeName: name, AttributeType: type } = objectIn(json);
  return typeof name === "string" && (type === "S" || type === "N" || type === "B") ? { name, type } : undefined;
}

function rowOf(json: Json, place: string): ReadRow {
  if (!isJsonObject(json)) return { place, problem: "It has no item", source: json };
  try {
    return { place, item: typedItem(json) };
  } catch (error) {
    return { place, problem: (error as Error).message, source: json };
  }
}

function objectIn(json: Json): JsonObject {
  return isJsonObject(json) ? json : {};
}

function listIn(json: Json): readonly Json[] {
  return Array.isArray(json) ? json : [];
}

function textIn(json: Json): string {
  return typeof json === "string" ? json : "";
}
