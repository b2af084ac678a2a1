// The tour's picture: the Cluster page's diagram with one moment of a step (src/tour/replay.ts) drawn on it. The nodes
// show their replicas of the key's partition, and the messages run between the diagram's boxes.
import { Fragment } from "preact";
import type { Moment, ShownMessage, ShownReplica } from "../../src/tour/replay.ts";
import type { StepResult } from "../../src/tour/tour-steps.ts";
import type { TourView } from "../../src/tour/tour.ts";
import { bottomOf, fromRouters } from "../cluster/boxes.ts";
import type { DiagramBoxes } from "../cluster/diagram-links.tsx";
import { Diagram } from "../cluster/diagram.tsx";
import type { RegionPicture, ShownZone } from "../cluster/picture.ts";
import { Icon } from "../components/icon.tsx";
import { linkAround, type LinkShape } from "../geometry.ts";
import { RangeBar } from "../locate/range-bar.tsx";
import { ReplayControls, useReplay } from "./tour-player.tsx";

/** The depths of the messages between neighbouring zones and between others, as shares of the room below the zones. */
const depths = { near: 0.26, far: 0.6 };

interface TourStageProps {
  readonly tour: TourView;
  /** The index of the step that is shown, or -1 before the first. */
  readonly shown: number;
  readonly isLatest: boolean;
  readonly picture: RegionPicture;
}

export function TourStage({ tour: { steps, results }, shown, isLatest, picture }: TourStageProps) {
  const result = results[shown];
  const moments = result?.moments ?? [];
  const replay = useReplay(shown, moments.length);
  const moment = moments[replay.position];
  // While a step runs, the picture stays as the step before has left it.
  const drawn = moment ?? (result === undefined ? stillOf(results.at(-1)) : undefined);
  // An outage may have expired since its replay was recorded.
  const isPast = !isLatest || result === undefined || drawn?.replicas.some(({ role }) => role === "down") === true;
  const states = isPast ? (result ?? results.at(-1))?.states : undefined;
  const waiting =
    shown < 0
      ? "This is your cluster, live: a router in front of storage nodes in separate zones."
      : `${steps[shown]?.activity} The replay follows.`;
  const replicasOn = (node: string) =>
    drawn?.replicas.filter((one) => one.node === node).map((one) => <Replica key={one.partition} replica={one} />);
  // The key makes the messages of a new moment start to move.
  const messages = (boxes: DiagramBoxes) => (
    <Messages
      key={`${shown} ${replay.position}`}
      messages={drawn?.messages ?? []}
      zones={picture.zones}
      boxes={boxes}
    />
  );
  return (
    <section id="tour-stage" class="card" aria-label="Picture of the step">
      <div id="tour-ranges">{drawn && <Ranges moment={drawn} />}</div>
      <div id="tour-diagram">
        <Diagram picture={withStates(picture, states)} contents={replicasOn} overlay={messages} />
      </div>
      <div id="tour-replay">
        <p id="tour-caption" role="status">
          {moment?.caption ?? result?.sentences.join(" ") ?? waiting}
        </p>
        <div id="tour-player">
          <ReplayControls moments={moments} replay={replay} />
        </div>
      </div>
    </section>
  );
}

/** Returns a step's last moment without its messages and notes. */
function stillOf(result: StepResult | undefined): Moment | undefined {
  const last = result?.moments?.at(-1);
  if (last === undefined) return undefined;
  const replicas = last.replicas.map(({ node, partition, role }) => ({ node, partition, role }));
  return { ...last, replicas, messages: [] };
}

/** The diagram shows the leader, so the bar does not have the colour of its zone. */
function Ranges({ moment: { ranges, excess, hidesSizes } }: { readonly moment: Moment }) {
  const accentOf = () => "var(--zone-none)";
  return (
    <RangeBar ranges={ranges} accentOf={accentOf} excess={excess} hidesSizes={hidesSizes} mark={`“${ranges.key}”`} />
  );
}

/** Returns the picture without a service, which has no part in the tour. `states` replaces the present states. */
function withStates(picture: RegionPicture, states: StepResult["states"]): RegionPicture {
  const healthy = { cutOffFrom: [], problem: null, isLate: false, isStarting: false, catchUp: null };
  const then = <Part extends { readonly name: string }>(one: Part): Part =>
    states?.[one.name] === undefined ? one : { ...one, ...healthy, state: states[one.name] };
  const routers = picture.routers.map(then);
  const zones = picture.zones.map((zone) => ({
    ...then(zone),
    members: zone.members.map(then),
    instances: [],
    caughtUp: 0,
    catchUp: null,
    routers: routers.filter((router) => router.zone === zone.name),
  }));
  return { ...picture, zones, routers, hasService: false, ...(states && { faults: [], outsideFaults: [] }) };
}

function Replica({ replica: { partition, role, note, tone } }: { readonly replica: ShownReplica }) {
  return (
    <span class={`copy is-${role}`}>
      <span>partition {partition}</span>{" "}
      <b>
        {role === "leader" && <Icon name="leader" />}
        {role === "down" ? "offline" : role}
      </b>{" "}
      {note !== undefined && (
        <span class={`copy-note ${tone ?? ""}`}>
          {tone === "good" && <Icon name="up" />}
          {note}
        </span>
      )}
    </span>
  );
}

interface MessagesProps {
  readonly messages: readonly ShownMessage[];
  readonly zones: readonly ShownZone[];
  readonly boxes: DiagramBoxes;
}

function Messages({ messages, zones, boxes }: MessagesProps) {
  const placed = messages.flatMap((message) => {
    const path = routeOf(message, zones, boxes)?.path;
    return path === undefined ? [] : [{ ...message, key: `${message.from} ${message.to}`, path }];
  });
  return (
    <>
      <svg>
        {placed.map(({ key, path, tone }) => (
          <path key={key} class={tone} d={path} />
        ))}
      </svg>
      {placed.map(({ key, from, to, label, tone = "", path }) => (
        <Fragment key={key}>
          <span class={`arrow-head ${tone}`} style={{ offsetPath: `path("${path}")` }} />
          <span class={`sent ${tone}`} style={{ offsetPath: `path("${path}")` }} data-from={from} data-to={to}>
            {label}
          </span>
        </Fragment>
      ))}
    </>
  );
}

/** Returns the line from a message's sender to its receiver, unless both are in one zone or one is not shown. */
function routeOf({ from, to }: ShownMessage, zones: readonly ShownZone[], boxes: DiagramBoxes): LinkShape | undefined {
  const { clients, routing, room } = boxes;
  if (from === "clients" || to === "clients") return fromRouters(clients, routing, 0.5, to === "clients");
  const zoneOf = (end: string) => zones.findIndex(({ nodes }) => nodes.includes(end));
  const [one, other] = [zoneOf(from), zoneOf(to)];
  if (from === "routers" || to === "routers") {
    const zone = Math.max(one, other);
    const box = boxes.zones[zone];
    return box && fromRouters(routing, box, (zone + 1) / (zones.length + 1), to === "routers");
  }
  const [start, end] = [boxes.zones[one], boxes.zones[other]];
  if (start === undefined || end === undefined || one === other) return undefined;
  return linkAround(bottomOf(start), bottomOf(end), room * (Math.abs(one - other) === 1 ? depths.near : depths.far));
}
