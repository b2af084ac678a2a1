// Point-in-time recovery of an opened table: the earliest restorable time, and a form that restores it as a new table.
import { useState } from "preact/hooks";
import { dateText } from "../words.ts";
import type { Writer } from "./dynamodb.ts";
import { ReadNotice, TextField, WriteForm } from "./fields.tsx";
import { restoreRequest } from "./table-requests.ts";
import { useDescription } from "./use-database.ts";

export function Recovery({ name: TableName }: { readonly name: string }) {
  const [time, setTime] = useState("");
  const [target, setTarget] = useState(`${TableName}-restored`);
  const described = useDescription(
    async (database) => {
      const { ContinuousBackupsDescription } = await database.read("DescribeContinuousBackups", { TableName });
      const found = ContinuousBackupsDescription.PointInTimeRecoveryDescription;
      return { isOn: found.PointInTimeRecoveryStatus === "ENABLED", earliest: found.EarliestRestorableDateTime };
    },
    ({ isOn, earliest }) => isOn && earliest === undefined,
  );
  if (described.data === undefined) return <ReadNotice what="the recovery settings" described={described} />;
  const { isOn, earliest } = described.data;
  if (!isOn) {
    const input = { TableName, PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true } };
    const enable = (database: Writer) => database.write("UpdateContinuousBackups", input);
    return <WriteForm key="enable" what="Enable point-in-time recovery" write={enable} />;
  }
  if (earliest === undefined) return <p class="quiet">The first restore point is being created.</p>;
  async function restore(database: Writer): Promise<string> {
    await database.write("RestoreTableToPointInTime", restoreRequest(TableName, { target, time }));
    return `${target} is being restored.`;
  }
  return (
    <WriteForm key="restore" what="Restore" write={restore}>
      <label>
        <span>Restore time (from {dateText(earliest)})</span>
        <input
          name="time"
          type="datetime-local"
          step={1}
          onInput={({ currentTarget }) => setTime(currentTarget.value)}
        />
      </label>
      <TextField label="New table" name="target" size={20} required value={target} onChange={setTarget} />
    </WriteForm>
  );
}
