// Lets a reset between two tests forget the idempotency tokens of clients. A system table that remembers tokens has a
// generation, which is a part of the key under which a token is stored. A new generation therefore hides all earlier
// tokens at once. It changes no record, so a transaction or a job in progress ends as it would have.
//
// The generation is a tag of the table, and reaches the routers with the cluster map.
import type { TableDefinition } from "@azimuth/model/table.ts";
import { ledgerTableName } from "@azimuth/operations/transactions/transaction-ledger.ts";
import type { ControlClient, ControlResult } from "../control/control-client.ts";
import type { SyncMap } from "../map/map-sync.ts";
import { promised } from "./outcomes.ts";
import type { TableCatalog } from "./table-catalog.ts";

export const transfersTableName = "$transfers";

const tokenTableNames = [ledgerTableName, transfersTableName];
const generationTag = "azimuth:token-generation";
const deadlineMs = 3000;

export interface ClientTokensDeps {
  readonly catalog: TableCatalog;
  readonly controlClient: ControlClient;
  readonly syncMap: SyncMap;
}

export interface ClientTokens {
  /** Returns whether this router knows of a table that remembers tokens. */
  mayExist(): boolean;
  /** Begins a generation, and resolves to whether this router uses it. It is safe to repeat on every router. */
  forget(generation: string): Promise<boolean>;
}

export function createClientTokens({ catalog, controlClient, syncMap }: ClientTokensDeps): ClientTokens {
  const tablesOfOther = (generation: string): readonly string[] =>
    tokenTableNames.filter((name) => {
      const table = catalog.find(name);
      return table !== undefined && table.tags[generationTag] !== generation;
    });
  return {
    mayExist: () => tokenTableNames.some((name) => catalog.find(name) !== undefined),
    async forget(generation) {
      if (!(await syncMap(deadlineMs))) return false;
      const names = tablesOfOther(generation);
      for (const name of names) {
        const command = { operation: "TagResource", name, tags: { [generationTag]: generation } } as const;
        const options = { trace: "client-tokens", deadlineMs, isIdempotent: true };
        await promised<ControlResult>((done) => controlClient.send(command, options, done));
      }
      return names.length === 0 || ((await syncMap(deadlineMs)) && tablesOfOther(generation).length === 0);
    },
  };
}

/** Returns the text that identifies a client's token in a system table. Before the first reset it is the token. */
export function tokenInGeneration(table: TableDefinition | undefined, token: string): string {
  const generation = table?.tags[generationTag];
  return generation === undefined ? token : `${generation}\n${token}`;
}
