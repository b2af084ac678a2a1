// The items and locks of a replica, and those of the index and the ledger when a lesson reveals them.
import { Icon } from "@azimuth/console/page/components/icon.tsx";
import type { View } from "../src/player/player.ts";
import type { PartitionState } from "../src/recording/recording.ts";
import type { Values } from "../src/view/values.ts";
import { highlight, isLedger } from "./reveal.ts";

export function ValueList({ values: { recent, more }, label }: { values: Values; label: string }) {
  const areMany = recent.length > 2;
  return (
    <ul class={areMany ? "values many" : "values"} aria-label={label}>
      {recent.map(({ name, value = "nothing", lock }) => (
        <li>
          {name} = <b>{value}</b>
          {lock !== undefined && (
            <span class="lock" title={`locked, next: ${lock}`}>
              {" "}
              <Icon name="lock" />
              <span class={areMany ? "unseen" : ""}>
                locked, <span class="unbroken">next: {lock}</span>
              </span>
            </span>
          )}
        </li>
      ))}
      {more > 0 && <li class="quiet">and {more} more</li>}
      {recent.length === 0 && <li class="quiet">no items</li>}
    </ul>
  );
}

const otherTables = [
  { part: "index", title: "Index by colour", has: ({ table }: PartitionState) => table.includes("/") },
  { part: "ledger", title: "Ledger", has: isLedger },
] as const;

/** Shows each partition once, as the replica that has applied the most has it. */
export function OtherTables({ view }: { view: View }) {
  return (
    <>
      {otherTables
        .filter(({ part }) => view.revealed.includes(part))
        .map(({ part, title, has }) => (
          <div class={`other-table ${highlight(view, part)}`}>
            <b>{title}</b>
            {view.partitions.filter(has).map(({ group }) => {
              const [newest] = view.replicas
                .filter((one) => one.group === group)
                .sort((one, other) => other.applied - one.applied);
              return newest && <ValueList values={newest.values} label={title} />;
            })}
          </div>
        ))}
    </>
  );
}
