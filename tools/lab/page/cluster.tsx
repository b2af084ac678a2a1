// The picture of the cluster: three zones, each with its clients and router above and its nodes below, and the network
// between them. A node shows its replicas, and the items of the one whose logs are shown.
import { Icon } from "@azimuth/console/page/components/icon.tsx";
import { markOf } from "@azimuth/console/page/marks.ts";
import { defaultZones as zones } from "@azimuth/model/topology.ts";
import type { View } from "../src/player/player.ts";
import type { ReplicaState } from "../src/recording/recording.ts";
import { processesIn, type LabProcess } from "../src/run/processes.ts";
import { labRegions } from "../src/run/regions.ts";
import { offStateOf } from "../src/view/picture.ts";
import { groupName } from "../src/view/words.ts";
import { Legend, Network } from "./network.tsx";
import { hasOnePartition, highlight, isGroupShown, isGuided, isShown } from "./reveal.ts";
import { select } from "./store.ts";
import { Timer } from "./timer.tsx";
import { OtherTables, ValueList } from "./values.tsx";

/** The states that have a mark of their own, by the kind of the fault that causes them. */
const stateByFault: Readonly<Record<string, string>> = { cut: "cut off", pause: "paused" };

export function Cluster({ view, group }: { view: View; group: number }) {
  const processes = processesIn(view);
  const isGroup = view.scenario !== undefined;
  return (
    <section class={`card cluster ${isGroup ? "one-group" : `nodes-${view.settings.nodes}`}`} aria-label="Cluster">
      {view.settings.regions !== undefined && <h2>Inside {labRegions[0]}</h2>}
      <div class="zones">
        {zones.map((zone) => {
          const inZone = processes.filter((process) => process.zone === zone);
          if (inZone.length === 0) return null;
          const router = inZone.find(({ kind }) => kind === "router");
          const nodes = inZone.filter((process) => process !== router);
          const isDown = inZone.every(({ name }) => view.power[name] === "off" && !view.crashed.includes(name));
          const look = isShown(view, "zones") ? `drawn ${isDown ? "down" : ""} ${highlight(view, zone)}` : "";
          return (
            <div class={`zone ${look}`} role="group" aria-label={zone} style={{ "--nodes": nodes.length }}>
              <div class="top">
                {isShown(view, "zones") && (
                  <button class="name" onClick={() => select({ kind: "zone", name: zone })}>
                    <Icon name="zone" />
                    {zone}
                  </button>
                )}
                <Callers view={view} isHere={(place) => place === zone} />
                {router && isShown(view, "routers") && <Process view={view} process={router} group={group} />}
              </div>
              <div class="nodes">
                {nodes.map((node) => (
                  <Process view={view} process={node} group={group} />
                ))}
              </div>
            </div>
          );
        })}
        <Network view={view} />
      </div>
      <OtherTables view={view} />
      {isGuided(view) || <Legend />}
    </section>
  );
}

/** Shows the clients whose last call came from a zone or a region. */
export function Callers({ view, isHere }: { view: View; isHere: (place: string) => boolean }) {
  const last = [...new Map(view.ownCalls.map((call) => [call.client, call])).values()];
  return (
    <span class="callers">
      {last
        .filter((call) => isHere(call.zone))
        .slice(-2)
        .map(({ id, client, outcome }) => (
          <button
            class={`caller ${outcome} ${highlight(view, `call of ${client}`)}`}
            onClick={() => select({ kind: "call", id })}
          >
            <Icon name="client" />
            {client}: {outcome === "unknown" ? "error" : outcome}
          </button>
        ))}
    </span>
  );
}

function Process({ view, process: { kind, name }, group }: { view: View; process: LabProcess; group: number }) {
  const power = view.power[name];
  const faults = view.faults.filter(({ names }) => names.includes(name)).map(({ fault }) => fault);
  const states =
    power === "off"
      ? [offStateOf(view, name)]
      : [
          ...new Set(
            faults.map(
              (fault) =>
                stateByFault[fault.kind] ?? (fault.kind === "delay" ? "slow link" : fault.kind.replace("-", " ")),
            ),
          ),
        ];
  const replicas = view.replicas.filter((one) => one.node === name && isGroupShown(view, one.group));
  const chosen = replicas.find((one) => one.group === group);
  return (
    <div class={`process ${kind} ${power} ${highlight(view, name)}`}>
      <div class="title">
        <button class="name" onClick={() => select({ kind, name })}>
          <Icon name={kind} />
          {name}
        </button>
        {states.map((state) => {
          const isMarked =
            (power === "off" && !view.crashed.includes(name)) || Object.values(stateByFault).includes(state);
          const { icon, severity } = markOf(isMarked ? state : "degraded");
          return (
            <span class={`fault-label ${severity}`}>
              <Icon name={icon} />
              {state}
            </span>
          );
        })}
      </div>
      {kind === "node" && isShown(view, "roles") && (
        <div class="replicas">
          {replicas.map((one) => (
            <Replica key={one.group} view={view} replica={one} isChosen={one === chosen} />
          ))}
        </div>
      )}
      {chosen && isShown(view, "timers") && <Timer view={view} replica={chosen} />}
      {chosen && (chosen.descriptor ?? view.scenario) && (
        <div class={`items ${highlight(view, "values", `values of ${name}`)}`}>
          {replicas.length > 1 && <small>{groupName(group)}</small>}
          <ValueList values={chosen.values} label={`Items on ${name}`} />
        </div>
      )}
    </div>
  );
}

function Replica({ view, replica, isChosen }: { view: View; replica: ReplicaState; isChosen: boolean }) {
  const { node, group } = replica;
  const role = view.power[node] === "off" ? "off" : replica.role;
  const isAlone = hasOnePartition(view);
  return (
    <button
      class={`replica ${role}`}
      aria-current={isChosen && !isAlone}
      onClick={() => select({ kind: "replica", node, group })}
    >
      {role === "leader" ? <Icon name="leader" /> : role.endsWith("candidate") && "? "}
      {isAlone ? role.replace("pre-", "") : group === 0 ? "map" : groupName(group)}
      <span class="unseen">
        {" "}
        on {node}
        {isAlone || `: ${role}`}
      </span>
    </button>
  );
}
