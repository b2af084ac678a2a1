// The partitions of one table. The group is collapsed at first, and its heading summarizes it.
import { useRef } from "preact/hooks";
import type { ShownPartition, ShownTable } from "../cluster/picture.ts";
import { ActionButton } from "../components/action-button.tsx";
import { linkTo } from "../route.ts";
import { bytesText, plural } from "../words.ts";

interface TableGroupProps {
  readonly table: ShownTable;
  /** Whether the group opens by itself. Only the user closes it. */
  readonly opens: boolean;
  readonly accentOf: (node: string) => string;
}

interface PartitionProps extends Pick<TableGroupProps, "accentOf"> {
  readonly partition: ShownPartition;
}

const nodeOrder = new Intl.Collator("en", { numeric: true });
const stripesMax = 64;
const headings = [
  ["Partition", ""],
  ["Tokens", ""],
  ["Leader", ""],
  ["Term", "number minor"],
  ["Commit", "number minor"],
  ["Items", "number"],
  ["Size", "number"],
  ["Applied by replica", ""],
] as const;

export function TableGroup({ table, opens, accentOf }: TableGroupProps) {
  const { name, partitions, isControl, isSystem, items, bytes } = table;
  const hasOpened = useRef(false);
  hasOpened.current ||= opens;
  return (
    <details open={hasOpened.current}>
      <summary>
        <span class="table-name" title={name}>
          {name}
        </span>
        <span class="quiet">{plural(partitions.length, "partition")}</span>
        <span class="quiet">{isControl ? "" : `${plural(items, "item")}, ${bytesText(bytes)}`}</span>
        <TableState table={table} />
        <span class="leader-bar" aria-hidden="true">
          {partitions.slice(0, stripesMax).map(({ group, accent, leader }) => (
            <span
              key={group}
              class={leader === null ? "none" : "led"}
              style={{ "--accent": accent }}
              title={leader ?? "no leader"}
            />
          ))}
        </span>
      </summary>
      <div class="scroll" tabIndex={0} role="region" aria-label={`Partitions of ${name}`}>
        {!isControl && !isSystem && (
          <>
            <a href={linkTo("tables", name)}>Open its items</a>
            <a href={linkTo("locate", name)}>Show it on the ring</a>
          </>
        )}
        <table>
          <thead>
            <tr>
              {headings.map(([text, kind]) => (
                <th key={text} scope="col" class={kind}>
                  {text}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {partitions.map((partition) => (
              <PartitionRow key={partition.group} partition={partition} accentOf={accentOf} />
            ))}
          </tbody>
        </table>
      </div>
    </details>
  );
}

function TableState({ table: { leaderless, partitions } }: { readonly table: ShownTable }) {
  const lacking = partitions.filter(({ isUnderReplicated }) => isUnderReplicated).length;
  if (leaderless > 0) return <span class="state bad">{`${leaderless} without a leader`}</span>;
  if (lacking > 0) return <span class="state warn">{`${lacking} under-replicated`}</span>;
  return <span class="state good">all have a leader</span>;
}

function PartitionRow({ partition, accentOf }: PartitionProps) {
  const { group, firstToken, lastToken, keyRange, cannotSplit, index, leader } = partition;
  const isControl = group === 0;
  return (
    <tr>
      <th scope="row">{group}</th>
      <td>
        <div class="range">
          <code>{firstToken && lastToken && `${firstToken.slice(0, 4)} … ${lastToken.slice(0, 4)}`}</code>
          {index !== null && <span class="quiet">index {index}</span>}
          {!isControl && <Split partition={partition} />}
        </div>
        {keyRange && <p class="key-range">{keyRange}</p>}
        {cannotSplit && <p class="key-range warn">It cannot split because {cannotSplit}.</p>}
      </td>
      <td>
        {leader === null ? (
          <span class="bad">{partition.quorum ? "none" : "none: no quorum"}</span>
        ) : (
          <span style={{ "--accent": partition.accent }}>
            <span class="swatch" />
            {leader}
          </span>
        )}
      </td>
      <td class="number minor">{partition.term}</td>
      <td class="number minor">{partition.commit}</td>
      <td class="number">{isControl ? "–" : partition.items}</td>
      <td class="number">{isControl ? "–" : bytesText(partition.bytes)}</td>
      <td>
        <Replicas partition={partition} accentOf={accentOf} />
      </td>
    </tr>
  );
}

/** Shows the split button, or the progress of a split. */
function Split({ partition }: Pick<PartitionProps, "partition">) {
  const { group, splitting, leader, firstToken, lastToken } = partition;
  if (splitting !== null) {
    const { child, at } = splitting;
    return <span class="state warn splitting">{`splitting → ${child} at ${at.slice(0, 4)}…`}</span>;
  }
  // A range within one hash has no middle.
  const isOneHash = firstToken !== null && lastToken?.startsWith(firstToken.slice(0, 16)) === true;
  return (
    <ActionButton
      what={`Split ${group}`}
      aria-label={`Split partition ${group} in the middle`}
      disabled={leader === null || isOneHash}
      confirm={{
        title: `Split partition ${group} in the middle?`,
        text: "The table keeps all its items. A split cannot be undone, because partitions never merge.",
        action: "Split",
      }}
      send={(send) => send("POST /api/split", { partition: group })}
    >
      Split
    </ActionButton>
  );
}

/** Shows a mark for every member of the group, so that one that is down or behind keeps its place. */
function Replicas({ partition: { replicas, impaired = [], leader }, accentOf }: PartitionProps) {
  const nodes = [...new Set([...replicas, ...impaired].map(({ node }) => node))];
  return nodes.toSorted(nodeOrder.compare).map((name) => {
    const replica = replicas.find(({ node }) => node === name);
    const { state, behind, healing } = impaired.find(({ node }) => node === name) ?? {};
    const severity = state === undefined ? "" : state === "lagging" ? " warn" : " bad";
    return (
      <span
        key={name}
        class={`replica${name === leader ? " leads" : ""}${severity}`}
        style={{ "--accent": accentOf(name) }}
        title={replica && `${replica.role}, term ${replica.term}, log ${replica.firstIndex} to ${replica.lastIndex}`}
      >
        <span class="name">{name}</span>
        {state === undefined ? replica?.applied : (healing?.text ?? (behind ? `${state}, ${behind} behind` : state))}
      </span>
    );
  });
}
