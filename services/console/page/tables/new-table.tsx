// The form that creates an on-demand table. The Tables page shows it while no table is open.
import { useContext, useState } from "preact/hooks";
import { navigate } from "../navigation.ts";
import { linkTo } from "../route.ts";
import type { Writer } from "./dynamodb.ts";
import { KeyFields, TextField, WriteForm } from "./fields.tsx";
import { keyDefinition, type KeyPart } from "./table-requests.ts";
import { ConnectionContext } from "./use-database.ts";

export function NewTable({ hasTables }: { readonly hasTables: boolean }) {
  const { region } = useContext(ConnectionContext);
  const [name, setName] = useState("");
  const [parts, setParts] = useState<readonly KeyPart[]>([
    { name: "id", role: "HASH", type: "S" },
    { name: "", role: "RANGE", type: "S" },
  ]);
  async function create(database: Writer): Promise<void> {
    const [TableName, from] = [name.trim(), location.hash];
    await database.write("CreateTable", { TableName, BillingMode: "PAY_PER_REQUEST", ...keyDefinition(parts) });
    if (location.hash === from) navigate(linkTo("tables", TableName, { region }));
  }
  return (
    <section id="table" class="card table" aria-label="Table" aria-busy={false}>
      {hasTables ? (
        <p class="none">Choose a table, or create one.</p>
      ) : (
        <p class="none">
          Create the first table, or <a href="#tour">take the tour</a>.
        </p>
      )}
      <WriteForm what="Create table" class="primary" write={create}>
        <TextField label="Table name" name="table" required value={name} onChange={setName} />
        <KeyFields parts={parts} onChange={setParts} />
      </WriteForm>
    </section>
  );
}
