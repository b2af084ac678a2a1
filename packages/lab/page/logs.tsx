// The tails of one partition's logs: one row for each replica, with the same index in the same column.
import { tailEntries, type ReplicaState } from "../src/recording/recording.ts";
import type { View } from "../src/player/player.ts";
import { groupName } from "../src/view/words.ts";
import { select } from "./store.ts";

const stages = { memory: "in memory", disk: "on disk", committed: "committed", applied: "applied" };
const termColours = 4;

export function Logs({ view, group }: { view: View; group: number }) {
  const replicas = view.replicas.filter((replica) => replica.group === group);
  const oldest = Math.min(...replicas.map(({ stored, terms }) => stored - terms.length + 1));
  const first = Math.max(oldest, ...replicas.map(({ last }) => last - tailEntries + 1));
  const indexes = Array.from({ length: tailEntries }, (_, column) => first + column);
  return <section class="card logs" aria-label="Logs">
    <h2>Logs of {groupName(group)} <small>{view.partitions.find((one) => one.group === group)?.table}</small></h2>
    <div class="log" aria-hidden="true"><small>entry</small>{indexes.map((index) => <small>{index}</small>)}</div>
    {replicas.map((replica) => {
      const { node, role, term, vote, queued, last } = replica;
      const isOff = view.power[node] === "off";
      return <div key={node} class={isOff ? "log off" : "log"} role="group" aria-label={`Log on ${node}`}>
        <button class="name" onClick={() => select({ kind: "replica", node, group })}>
          {node} <span>{isOff ? "no power" : role === "leader" ? "★ leader" : role}</span>
          <small>
            term {term}
            {queued > 0 ? <b> · index queue: {queued}</b> : last < first - 1 ? <b> · ends at {last}</b>
              : vote !== 0 && ` · voted for node-${vote}`}
          </small>
        </button>
        {indexes.map((index) => <Entry replica={replica} index={index} />)}
      </div>;
    })}
    <p class="legend">
      {Object.entries(stages).map(([stage, name]) => <span><i class={`entry ${stage}`} />{name}</span>)}
      <span>number: its term</span>
    </p>
  </section>;
}

function Entry({ replica, index }: { replica: ReplicaState; index: number }) {
  const { node, group, last, stored, commit, applied, terms } = replica;
  const term = index <= stored ? terms[stored - index] : replica.role === "leader" ? replica.term : undefined;
  if (index > last || (index <= stored && term === undefined)) return <span class="gap" />;
  const stage = index > stored ? "memory" : index > commit ? "disk" : index > applied ? "committed" : "applied";
  return <button class={`entry ${stage} term-${(term ?? replica.term) % termColours}`}
    aria-label={`Entry ${index}, ${term === undefined ? "" : `term ${term}, `}${stages[stage]}`}
    onClick={() => select({ kind: "entry", node, group, index })}>{term}</button>;
}
