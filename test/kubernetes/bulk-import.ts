// The ImportTable that runs during the upgrade of check.ts, into a table with a global index. application.ts calls it.
import { setTimeout as wait } from "node:timers/promises";
import {
  DeleteTableCommand,
  DescribeImportCommand,
  ImportTableCommand,
  paginateScan,
  type DynamoDBClient,
  type ImportTableDescription,
} from "@aws-sdk/client-dynamodb";

export const importedRows = 600_000;
/** A shell command that writes the file in a router's pod. */
export const writeImportFile = `mkdir -p /shared/files &&
  { echo id,colour; seq ${importedRows} | sed 's/.*/&,colour-&/'; } > /shared/files/rows.csv`;

const TableName = "imported";
const IndexName = "by-colour";
const keyOf = (AttributeName: string) => [{ AttributeName, KeyType: "HASH" as const }];

export class BulkImport {
  readonly #client: DynamoDBClient;
  #arn: string | undefined;

  constructor(client: DynamoDBClient) {
    this.#client = client;
  }

  /** Starts the import, and returns once it has written items. */
  async start(): Promise<ImportTableDescription> {
    const started = await this.#client.send(
      new ImportTableCommand({
        InputFormat: "CSV",
        S3BucketSource: { S3Bucket: "files", S3KeyPrefix: "rows.csv" },
        TableCreationParameters: {
          TableName,
          BillingMode: "PAY_PER_REQUEST",
          KeySchema: keyOf("id"),
          AttributeDefinitions: ["id", "colour"].map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
          GlobalSecondaryIndexes: [{ IndexName, KeySchema: keyOf("colour"), Projection: { ProjectionType: "ALL" } }],
        },
      }),
    );
    this.#arn = started.ImportTableDescription?.ImportArn;
    for (;;) {
      const description = await this.describe();
      if (description.ImportStatus !== "IN_PROGRESS" || description.ImportedItemCount) return description;
      await wait(200);
    }
  }

  async describe(): Promise<ImportTableDescription> {
    return (await this.#client.send(new DescribeImportCommand({ ImportArn: this.#arn }))).ImportTableDescription ?? {};
  }

  /** Returns, for the table and for its index, the number of items and the number of distinct, correct rows. */
  async count(): Promise<readonly number[]> {
    const counts: number[] = [];
    for (const source of [{ ConsistentRead: true }, { IndexName }]) {
      const correct = new Set<string | undefined>();
      let found = 0;
      for await (const { Items = [] } of paginateScan({ client: this.#client }, { TableName, ...source })) {
        found += Items.length;
        for (const { id, colour } of Items) if (colour?.S === `colour-${id?.S}`) correct.add(id?.S);
      }
      counts.push(found, correct.size);
    }
    return counts;
  }

  delete(): Promise<unknown> {
    return this.#client.send(new DeleteTableCommand({ TableName }));
  }
}
