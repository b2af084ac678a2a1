// A small table with a caption, for what an opened table has beside its items: shards, readers, backups, exports.
import type { ComponentChildren } from "preact";

interface ListingProps {
  readonly caption: string;
  readonly heads: readonly string[];
  readonly rows: readonly (readonly ComponentChildren[])[];
  /** The identity of each row. Rows with controls need it, so that a control's state follows its row. */
  readonly keys?: readonly string[];
}

/** Shows the table, or nothing if there are no rows. */
export function Listing({ caption, heads, rows, keys }: ListingProps) {
  if (rows.length === 0) return null;
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label={caption}>
      <table class="listing">
        <caption>{caption}</caption>
        <thead>
          <tr>
            {heads.map((head) => (
              <th key={head} scope="col">
                {head}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((cells, row) => (
            <tr key={keys?.[row] ?? row}>
              {cells.map((cell, column) => (
                <td key={column}>
                  <div>{cell}</div>
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
