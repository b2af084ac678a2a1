// Puts an event and its cause into the sentence that the log, the console and the command line show.
import { bytesText } from "@azimuth/foundation/text/sizes.ts";
import { blockerReason } from "@azimuth/placement/blocker-reason.ts";
import type { Degradation } from "@azimuth/replication/host-api.ts";
import type { ClusterEvent, EventFacts, OfPartition, SplitCause } from "./cluster-event.ts";

type Facts<Kind> = Extract<EventFacts, { readonly kind: Kind }>;

export function describeEvent(facts: EventFacts, at: number): ClusterEvent {
  return { at: Math.round(at), ...facts, sentence: sentenceOf(facts) };
}

/** Returns an event's sentence without key values, because logs are not encrypted. */
export function loggedSentence(event: ClusterEvent): string {
  return event.kind === "split" ? sentenceOf({ ...event, keyRange: undefined }) : event.sentence;
}

function sentenceOf(facts: EventFacts): string {
  switch (facts.kind) {
    case "election":
      return (
        `${facts.node} was elected leader of ${partitionText(facts)} in term ${facts.term} ` +
        `because ${electionReason(facts)}`
      );
    case "catch-up":
      return catchUpText(facts);
    case "split":
      return (
        `Partition ${facts.partition} of ${facts.table} split because ${splitReason(facts)}; ` +
        `its second half is partition ${facts.child}${facts.keyRange ? `, from ${facts.keyRange}` : ""}`
      );
    case "no-split":
      return `Partition ${facts.partition} of ${facts.table} cannot split because ${blockerReason(facts.cause)}`;
    case "move":
      return moveText(facts);
    case "node":
      return nodeText(facts);
    case "health":
      return healthText(facts);
    case "link":
      return facts.cause === "direct"
        ? `${facts.node} no longer uses a relay to reach ${facts.peer}`
        : `${facts.node} reaches ${facts.peer} through ${facts.via} because their link is broken or slow`;
    case "table":
      return `Table ${facts.table} was ${facts.cause}`;
    case "gap":
      return facts.cause === "restart"
        ? `${facts.node} has restarted; any events from just before it went down are only in its log`
        : `${numberText(facts.count)} earlier ${facts.count === 1 ? "event" : "events"} of ` +
            `${facts.node ?? "the control plane"} can be found only in the logs`;
  }
}

function electionReason({ cause, previous }: Facts<"election">): string {
  const leader = previous === null ? "the previous leader" : `the previous leader, ${previous},`;
  return {
    "new-group": "the Raft group is new",
    start: "it found no leader after its start",
    transfer: `${leader} handed over`,
    unreachable: `${leader} became unreachable`,
    timeout: `no heartbeat of ${leader} arrived within the election timeout`,
    "stepped-down": "it had stepped down, and found no other leader",
  }[cause];
}

function catchUpText(facts: Facts<"catch-up">): string {
  const { node, entries, bySnapshot, durationMs, cause } = facts;
  const reason = {
    restart: "after its restart",
    disconnected: "after it had been without a leader",
    pause: "after its process had been paused",
    "new-replica": "because its replica is new",
    lag: "after it had fallen behind",
  }[cause];
  return (
    `${node} caught up with ${numberText(entries)} ${entries === 1 ? "entry" : "entries"} of ` +
    `${partitionText(facts)}${bySnapshot ? " from a snapshot" : ""} in ` +
    `${Math.max(0.1, durationMs / 1000).toFixed(1)} s, ${reason}`
  );
}

/** Returns the clause that follows "because". */
export function splitReason(split: SplitCause): string {
  switch (split.cause) {
    case "size":
      return `it reached its size limit of ${bytesText(split.limitBytes)} (it held ${bytesText(split.bytes)})`;
    case "throughput":
      return (
        `it ran for ${numberText(split.seconds)} s at ${numberText(Math.round(100 * split.load))}% of its ` +
        `throughput limit of ${numberText(split.limit.readUnits)} read or ${numberText(split.limit.writeUnits)} ` +
        "write units per second"
      );
    case "capacity":
      return "the table's capacity needs more partitions";
    case "operator":
      return "an operator requested it";
    case "unknown":
      return "a node of an older version requested it";
  }
}

function healthText(facts: Facts<"health">): string {
  switch (facts.cause) {
    case "recovered":
      return `${facts.node} is no longer degraded`;
    case "unstable":
      return `${facts.node} was absent repeatedly, so other nodes are preferred to it`;
    case "stable":
      return `${facts.node} has stayed present, and is no longer avoided for its absences`;
    default:
      return `${facts.node} is degraded because ${degradationReason(facts)}`;
  }
}

/** Returns the clause that follows "because". */
export function degradationReason({ cause, ms, peersMs }: Degradation): string {
  const own = {
    "stalled-disk": `a sync of its disk stalled for ${numberText(ms / 1000)} s`,
    "slow-disk": `the syncs of its disk took ${numberText(ms)} ms`,
    "slow-network": `its round trips to other nodes took ${numberText(ms)} ms`,
  }[cause];
  // Peers that have nothing to store report no duration.
  return peersMs === 0 ? own : `${own}, against ${numberText(peersMs)} ms on its peers`;
}

function moveText(facts: Facts<"move">): string {
  const { from, to, cause } = facts;
  const change =
    from === null
      ? `was added on ${to}`
      : to === null
        ? `was removed from ${from}`
        : from === to
          ? `was rebuilt on ${to}`
          : `moved from ${from} to ${to}`;
  const reason = {
    "node-lost": `${from} stayed down or lost its disk`,
    damaged: "it was damaged or missing",
    drain: `${from} is being drained`,
    "too-few": "there were too few replicas",
    zones: "two replicas shared a zone",
    balance: `${from} held more replicas than ${to}`,
    unknown: "its Raft group reported the change",
  }[cause];
  return `A replica of ${partitionText(facts)} ${change} because ${reason}`;
}

function nodeText({ node, zone, cause }: Facts<"node">): string {
  return {
    joined: `${node} joined the cluster in ${zone}`,
    replaced: `${node} joined the cluster in ${zone} as a new node because it had lost its data`,
    down: `${node} was marked as down because it stopped reporting to the control plane`,
    up: `${node} takes replicas again`,
    draining: `${node} is being drained at an operator's request`,
    drained: `${node} is drained, and holds no replica`,
    undrained: `${node} takes replicas again because an operator undid its drain`,
    removed: `${node} was removed from the cluster at an operator's request`,
  }[cause];
}

function partitionText({ partition, table }: OfPartition): string {
  if (partition === 0) return "the control plane";
  return table === null ? `partition ${partition}` : `partition ${partition} of ${table}`;
}

/** Avoids Intl, whose first use would stall the node's event loop. */
function numberText(value: number): string {
  return String(Math.round(10 * value) / 10).replace(/\B(?=(\d{3})+(?!\d))/g, ",");
}
