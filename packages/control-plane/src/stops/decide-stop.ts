// Decides on permissions to stop nodes and routers. A permission is part of the replicated state, and its process
// counts as down in every later decision, so two operators are never both told yes, even by different leaders.
// Whether the partitions can spare the nodes is the answer of `checkStep`. stop-keeper.ts ends permissions.
import { describeBlockers } from "@azimuth/cluster/control/blockers.ts";
import type { AskToStopCommand, ReleaseStopCommand } from "@azimuth/model/maintenance/stop-commands.ts";
import type { NodeRecord } from "@azimuth/cluster/map/cluster-map.ts";
import { listText } from "@azimuth/foundation/text/words.ts";
import type { ClusterView } from "../autoadmin/observations.ts";
import { ignored, refused, type ControlDecision, type DecisionContext } from "../decide/decision.ts";
import { checkStep } from "../safety/check-step.ts";
import { coversMostZones } from "../safety/router-reach.ts";
import { putMeta, type StopGrant } from "../state/control-records.ts";
import type { ControlState } from "../state/control-state.ts";

/** The limit on the blockers that one refusal describes. */
const reasonsMax = 4;

export function decideAskToStop(
  state: ControlState,
  command: AskToStopCommand,
  context: DecisionContext,
): ControlDecision {
  const view = context.viewOf?.(state);
  if (view === undefined) return refused("StopUnsafe", "The state of the nodes is not known yet.");
  const nodes = command.nodes.flatMap((name) => state.nodeByName(name) ?? []);
  const { holder, routers, askedAt: reportedSince } = command;
  const wanted: readonly StopGrant[] = [
    ...nodes.map(({ name, number }) => ({
      name,
      holder,
      session: view.observations.reports.get(number)?.report.session,
    })),
    ...routers.map((name) => ({ name, holder })),
  ];
  const blockers = checkStep(view, { kind: "stop", nodes: nodes.map(({ number }) => number), reportedSince });
  const reasons = [
    ...describeRivals(view, wanted),
    ...describeBlockers(blockers),
    ...(blockers.length === 0 ? describeMissingConnections(view, nodes, routers) : []),
    ...describeLastRouters(view, command),
  ];
  if (reasons.length > 0) return refused("StopUnsafe", reasons.slice(0, reasonsMax).join(" "));
  const held = grantsOf(state);
  const added = wanted.filter((grant) => !held.some((other) => isSameGrant(grant, other)));
  if (command.isDryRun === true || added.length === 0) return { effects: [], outcome: {} };
  return withGrants(state, [...held.filter(({ name }) => !added.some((grant) => grant.name === name)), ...added]);
}

export function decideReleaseStop(state: ControlState, { holder, names }: ReleaseStopCommand): ControlDecision {
  const held = grantsOf(state);
  const kept = held.filter((grant) => grant.holder !== holder || !names.includes(grant.name));
  return kept.length === held.length ? ignored : withGrants(state, kept);
}

export function grantsOf({ meta }: ControlState): readonly StopGrant[] {
  return meta?.stops ?? [];
}

function withGrants({ meta }: ControlState, stops: readonly StopGrant[]): ControlDecision {
  if (meta === undefined) return ignored;
  const { stops: _, ...rest } = meta;
  return { effects: [putMeta(stops.length === 0 ? rest : { ...rest, stops })], outcome: {} };
}

function isSameGrant(one: StopGrant, other: StopGrant): boolean {
  return one.name === other.name && one.holder === other.holder && one.session === other.session;
}

/** A second stop of the same process could come after the first has ended and its permission has been released. */
function describeRivals({ state }: ClusterView, wanted: readonly StopGrant[]): readonly string[] {
  return wanted
    .filter(({ name, holder, session }) =>
      grantsOf(state).some((held) => held.name === name && held.holder !== holder && held.session === session),
    )
    .map(({ name }) => `Another operation has permission to stop ${name}. Wait until it has finished.`);
}

/** Only routers dial, so a node that has returned at a new address serves a router only once that has found it. */
function describeMissingConnections(
  view: ClusterView,
  nodes: readonly NodeRecord[],
  leaving: readonly string[],
): readonly string[] {
  const routers = new Set(nodes.flatMap(({ number }) => routersAt(view, number)));
  return [...view.state.nodes.values()]
    .filter(({ zone }) => nodes.some((node) => node.zone !== zone))
    .flatMap(({ number, name }) => {
      const report = view.observations.reports.get(number)?.report;
      if (report?.isNew !== true || report.groups.length === 0 || view.isSilent(number)) return [];
      const missing = [...routers].filter((router) => !leaving.includes(router) && !report.routers?.includes(router));
      return missing.map((router) => `${router} has not connected to ${name} yet. Wait until it has.`);
    });
}

/** A router serves if it reaches nodes in a majority of the zones, as its own health check requires. */
function describeLastRouters(view: ClusterView, { routers, askedAt }: AskToStopCommand): readonly string[] {
  if (routers.length === 0) return [];
  const members = [...view.state.nodes.values()].filter(({ retired }) => retired !== true);
  const hasReported = ({ number }: NodeRecord): boolean =>
    (view.observations.reports.get(number)?.receivedAt ?? -Infinity) >= (askedAt ?? 0);
  const contacts = members
    .filter(hasReported)
    .flatMap(({ number }) => routersAt(view, number).map((router) => ({ router, number })));
  const serving = [...Map.groupBy(contacts, ({ router }) => router)]
    .filter(([, reached]) => coversMostZones(view, (node) => reached.some(({ number }) => number === node.number)))
    .map(([router]) => router);
  const others = serving.filter((router) => !routers.includes(router));
  const stopping = others.filter((router) => grantsOf(view.state).some(({ name }) => name === router));
  const last = routers.filter((router) => contacts.some((contact) => contact.router === router));
  if (others.length > stopping.length || last.length === 0) return [];
  const remedy = stopping.length > 0 ? `Wait until ${listText(stopping)} is back` : "Start another router";
  return [`No router besides ${listText(last)} serves clients, so they could not connect. ${remedy}.`];
}

function routersAt(view: ClusterView, node: number): readonly string[] {
  return view.isSilent(node) ? [] : (view.observations.reports.get(node)?.report.routers ?? []);
}
