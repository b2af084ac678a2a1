// What a replica does when time passes: a leader sends heartbeats and checks that it still reaches a quorum; any
// other replica campaigns when its election timeout ends. When the host loses the connection to the leader's node,
// followers do not wait for that timeout but campaign after a few ticks.
import { buggify } from "@azimuth/foundation/buggify.ts";
import { probe } from "@azimuth/foundation/probe.ts";
import type { RaftCore } from "./core.ts";
import { maybeCampaign } from "./election/election.ts";
import { abortTransfer, tickTransferRequest } from "./election/transfer.ts";
import { maybeLeaveJoint } from "./membership/membership.ts";
import { broadcastHeartbeat } from "./replication/send.ts";
import { becomeFollower } from "./roles.ts";
import { noReplica } from "./types.ts";

/** Longest delay before campaigning when the leader's node is known to be down; spreads the candidates a little. */
const hurryTicksMax = 3;
/** Candidates spread over at most eight times the usual time. */
const failedElectionsMax = 3;

export function tick(core: RaftCore): void {
  if (core.role === "leader") tickLeader(core);
  else tickOther(core);
}

function tickLeader(core: RaftCore): void {
  tickTransferRequest(core);
  core.heartbeatElapsed++;
  core.electionElapsed++;
  if (core.electionElapsed >= core.options.electionTimeoutTicks) {
    core.electionElapsed = 0;
    core.lacksQuorum = !core.quorumActive;
    if (core.options.checkQuorum && core.lacksQuorum) {
      probe("a leader gave up because it heard no majority");
      becomeFollower(core, core.term, noReplica);
      return;
    }
    for (const progress of core.progress.values()) progress.beginRound(progress.replica === core.id);
    abortTransfer(core);
  }
  if (core.heartbeatElapsed >= core.options.heartbeatTicks) {
    core.heartbeatElapsed = 0;
    broadcastHeartbeat(core);
    maybeLeaveJoint(core);
  }
}

function tickOther(core: RaftCore): void {
  core.electionElapsed++;
  if (--core.hurryTicks === 0) {
    campaignIfAdmitted(core);
    return;
  }
  const isTime = core.electionElapsed >= core.electionTimeout || buggify("a follower campaigns before its time");
  if (isTime && core.promotable) {
    core.electionElapsed = 0;
    if (core.leader === noReplica && core.hearsOthers) {
      core.failedElections = Math.min(core.failedElections + 1, failedElectionsMax);
    }
    core.hearsOthers = false;
    campaignIfAdmitted(core);
  }
}

/** A replica that must wait forgets its leader, as a campaign would have, so that it can vote for another. */
function campaignIfAdmitted(core: RaftCore): void {
  if (core.options.admitsCampaign?.() === false) core.leader = noReplica;
  else maybeCampaign(core, false);
}

/**
 * Called when the host loses the connection to the leader's node. This replica then campaigns soon, but the other
 * voters still reject its pre-vote as long as they hear from the leader.
 */
export function leaderUnreachable(core: RaftCore): void {
  if (core.role !== "follower" || core.leader === noReplica) return;
  core.leader = noReplica;
  if (core.promotable) core.hurryTicks = core.options.random.between(1, hurryTicksMax);
}
