// Handles the membership requests of other regions (membership-messages.ts). An exchange that brings nothing new is
// answered from the cluster map. Every other answer comes from the control plane, because the sender may delete a table
// or forget a member on the strength of it.
import { optionalSyncMs } from "@azimuth/cluster/map/map-sync.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { isSameJson } from "@azimuth/model/replicas/global-settings.ts";
import { memberIn, membersOf } from "@azimuth/model/global-table.ts";
import type { TableDefinition } from "@azimuth/model/table.ts";
import { keyProblemIn } from "@azimuth/operations/replicas/replica-updates.ts";
import type { RegionHandler } from "@azimuth/regions/region-links.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { Replica } from "./local-tables.ts";
import { isUnavailable, type MembershipDeps } from "./membership-deps.ts";
import { stateOf, type Exchange, type Message, type Messages, type PeerAnswer } from "./membership-messages.ts";

export function createMembershipService(deps: MembershipDeps): RegionHandler {
  return async (from, body) => {
    try {
      return encodeBody(await handle(deps, decodeBody<Message>(body)));
    } catch (error) {
      if (!isUnavailable(error)) deps.log.unexpected("global tables", error, { from });
      throw error;
    }
  };
}

function handle(deps: MembershipDeps, message: Message): Promise<Messages[keyof Messages]["response"]> {
  switch (message.kind) {
    case "inspect":
      return inspect(deps, message);
    case "join":
      return join(deps, message.source);
    case "exchange":
      return exchange(deps, message);
  }
}

async function inspect(
  deps: MembershipDeps,
  { name, key }: Messages["inspect"]["request"],
): Promise<Messages["inspect"]["response"]> {
  const { region, local } = deps;
  const { table } = await local.send({ operation: "DescribeTable", name });
  const access = table && { policy: table.policy, tags: table.tags };
  const finding = { region, hasTable: table !== undefined, isProtected: table?.deletionProtection === true, access };
  if (key === undefined) return finding;
  await deps.syncMap(optionalSyncMs);
  try {
    return { ...finding, keyArn: deps.findTableKey(key) };
  } catch (error) {
    if (!(error instanceof DynamoDbException)) throw error;
    return { ...finding, keyProblem: keyProblemIn(region, error) };
  }
}

async function join({ region, local, log }: MembershipDeps, source: TableDefinition) {
  const { refused } = await local.send({ operation: "JoinGlobalTable", region, source });
  if (refused !== undefined) log.warn("a replica cannot be created", { table: source.name, reason: refused.message });
  return { isCreated: refused === undefined };
}

async function exchange(deps: MembershipDeps, { name, globalId, from, to, state }: Exchange): Promise<PeerAnswer> {
  const isMeant = (table: TableDefinition | undefined): table is Replica =>
    table?.global?.id === globalId && memberIn(table.global)?.id === to;
  const sender = membersOf(state).find(({ id }) => id === from);
  let table = deps.follower.tableByName(name);
  if (!isMeant(table) || sender?.status === "DELETING" || !isSameJson(stateOf(table.global), state)) {
    const event = { kind: "received", state } as const;
    ({ table } = await deps.local.send({ operation: "GlobalTableEvent", name, globalId, memberId: to, event }));
  }
  if (!isMeant(table)) return { kind: table?.dissolved === globalId ? "removed" : "gone" };
  const { global } = table;
  if (global.departed?.includes(from) === true) return { kind: "removed" };
  const added = global.replicas.find(({ id, status }) => id === from && status === "CREATING");
  const isBackfilled =
    added !== undefined &&
    global.consistency === "EVENTUAL" &&
    (await deps.progress.eventual.isBackfilled(table, added));
  return { kind: "member", state: stateOf(global), isBackfilled };
}
