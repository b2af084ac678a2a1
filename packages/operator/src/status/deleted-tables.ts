// Removes the partitions of deleted tables from the nodes' statuses. They remain for a day only so that their streams
// can be read, and a test suite leaves hundreds. A partition whose replicas differ is kept, because the operator must
// name a replica to trust.
import { isDeletedTableName } from "@azimuth/model/table.ts";
import { fieldOf, listAt, numberAt, stringAt } from "../json-fields.ts";

/** Takes the responses of one region's nodes. Returns them without those partitions, and the number of their tables. */
export function withoutDeletedTables<Response extends { readonly body: unknown }>(
  responses: readonly Response[],
): { readonly nodes: readonly Response[]; readonly deletedTables: number } {
  const groupOf = (report: unknown): number | null => numberAt(report, "group");
  const reports = responses.flatMap(({ body }) => listAt(body, "groups"))
    .filter((report) => isDeletedTableName(stringAt(report, "table")));
  if (reports.length === 0) return { nodes: responses, deletedTables: 0 };
  // A node with an older map still reports such a partition under the table's former name.
  const omitted = new Set(reports.map(groupOf));
  for (const dispute of responses.flatMap(({ body }) => listAt(fieldOf(body, "scrub"), "disputed"))) {
    omitted.delete(groupOf(dispute));
  }
  const nodes = responses.map((response) => {
    const groups = listAt(response.body, "groups").filter((report) => !omitted.has(groupOf(report)));
    return typeof response.body !== "object" ? response : { ...response, body: { ...response.body, groups } };
  });
  return { nodes, deletedTables: new Set(reports.map((report) => stringAt(report, "table"))).size };
}
