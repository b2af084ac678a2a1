// The picture of the cluster: three zones, each with its router above and its nodes below, and the network between
// them.
import { withStandardNames } from "@azimuth/faults/parse-fault.ts";
import type { ReplicaState } from "../src/recording/recording.ts";
import type { View } from "../src/player/player.ts";
import { defaultZones as zones } from "@azimuth/model/topology.ts";
import { processesOf, type LabProcess } from "../src/run/processes.ts";
import { groupName } from "../src/view/words.ts";
import { Legend, Network } from "./network.tsx";
import { select } from "./store.ts";

export function Cluster({ view, group }: { view: View; group: number }) {
  const processes = processesOf(view.settings.nodes);
  return <section class="card cluster" aria-label="Cluster">
    <div class="zones">
      {zones.map((zone) => {
        const [router, ...nodes] = processes.filter((process) => process.zone === zone);
        const waiting = view.ownCalls.filter((call) => call.zone === zone && call.outcome === "waiting");
        return <div class={`zone ${zone}`} role="group" aria-label={zone}>
          <div class="top">
            <button class="name" onClick={() => select({ kind: "zone", name: zone })}>{zone}</button>
            <span>{waiting.map(({ id, client }) =>
              <button class="caller" onClick={() => select({ kind: "call", id })}>{client}: waiting</button>)}</span>
            <Process view={view} process={router as LabProcess} group={group} />
          </div>
          <div class="nodes">{nodes.map((node) => <Process view={view} process={node} group={group} />)}</div>
        </div>;
      })}
      <Network view={view} />
    </div>
    <Legend />
  </section>;
}

function Process({ view, process: { kind, name }, group }: { view: View; process: LabProcess; group: number }) {
  const power = view.power[name];
  const active = view.faults.filter(({ names }) => names.includes(name))
    .map(({ fault }) => withStandardNames(fault).kind.replace("-", " "));
  const faultLabel = power === "off" ? "no power" : [...new Set(active)].join(", ");
  return <div class={`process ${kind} ${power}`}>
    <button class="name" onClick={() => select({ kind, name })}>{name}</button>
    {faultLabel && <span class="fault-label">{faultLabel}</span>}
    {kind === "node" && <div class="replicas">
      {view.replicas.filter(({ node }) => node === name).map((replica) =>
        <Replica key={replica.group} replica={replica} isOff={power === "off"} isShown={replica.group === group} />)}
    </div>}
  </div>;
}

function Replica({ replica, isOff, isShown }: { replica: ReplicaState; isOff: boolean; isShown: boolean }) {
  const { node, group } = replica;
  const role = isOff ? "off" : replica.role;
  return <button class={`replica ${role}`} aria-current={isShown} aria-label={`${groupName(group)} on ${node}: ${role}`}
    onClick={() => select({ kind: "replica", node, group })}>
    {role === "leader" ? "★ " : role.endsWith("candidate") ? "? " : ""}{group === 0 ? "map" : groupName(group)}
  </button>;
}
