// Keeps a process's copy of the cluster map current. It watches one process that holds a replica of the control plane
// (Raft group 0), and moves on to the next when that one is silent, down or has no map. A cheap request every few
// seconds distinguishes a dead watch from an idle one.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { ResponseMessage } from "@azimuth/rpc/messages.ts";
import type { Requester } from "@azimuth/rpc/requests.ts";
import type { MapFollower } from "./map-follower.ts";
import { watchMethod, type MapDelta } from "./watch.ts";

const renewPeriodMs = 3000;
const retryPauseMs = 100;
const requestTimeoutMs = 1000;
/** A large map from a busy node may take longer than that, and every retry would too. */
const lateResponseMs = 30_000;
/** Every command that meets a stale map asks for a refresh. Beyond this many in flight, they share the next one. */
const refreshesMax = 16;

export interface MapWatchClient {
  start(): void;
  /** Handles a notice with the topic "map". */
  handleNotice(body: Uint8Array): void;
  peerDown(peer: string): void;
  /** Requests changes immediately. `done` runs when a response has arrived or no process responded. */
  refresh(done: () => void): void;
  stop(): void;
}

export interface MapWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly requester: Requester;
  readonly follower: MapFollower;
  /** Returns the names of the processes that may hold group 0. */
  candidates(): readonly string[];
}

export function createMapWatchClient(deps: MapWatchDeps): MapWatchClient {
  const { clock, requester, follower } = deps;
  let timer: Timer | undefined;
  let source: string | undefined;
  let nextCandidate = 0;
  let stopped = false;
  let refreshes = 0;
  const waiting: (() => void)[] = [];

  const schedule = (delayMs: number): void => {
    timer?.cancel();
    if (!stopped) timer = clock.after(delayMs, () => requestChanges(() => {}));
  };

  const requestChanges = (done: () => void): void => {
    const candidates = deps.candidates();
    source ??= candidates[nextCandidate++ % candidates.length];
    const target = source;
    if (target === undefined || stopped) {
      schedule(retryPauseMs);
      return done();
    }
    const body = encodeBody({ since: follower.revision });
    const requestToken = new Uint8Array(0);
    const request = { method: watchMethod, group: 0, epoch: 0, trace: "", requestToken, attempt: 0, body };
    const accept = (response: ResponseMessage): void => {
      if (response.status === "ok" && !stopped) apply(response.body);
    };
    const late = { withinMs: lateResponseMs, accept };
    requester.request(target, request, { silenceMs: requestTimeoutMs, mostMs: requestTimeoutMs, late }, (result) => {
      if (result.kind === "response" && result.status === "ok") {
        apply(result.body);
        schedule(renewPeriodMs);
      } else {
        if (result.kind === "response" && result.status === "elsewhere") apply(result.body);
        if (source === target) source = undefined;
        schedule(retryPauseMs);
      }
      done();
    });
  };

  const refreshForWaiting = (): void => {
    if (waiting.length === 0 || refreshes === refreshesMax) return;
    const served = waiting.splice(0);
    refreshes++;
    requestChanges(() => {
      refreshes--;
      refreshForWaiting();
      for (const done of served) done();
    });
  };

  const apply = (body: Uint8Array): void => {
    if (body.length === 0) return;
    if (follower.applyDelta(decodeBody<MapDelta>(body)) === "gap") schedule(0);
  };

  return {
    start: () => requestChanges(() => {}),
    handleNotice: apply,
    peerDown(peer) {
      if (peer !== source) return;
      source = undefined;
      schedule(0);
    },
    refresh(done) {
      waiting.push(done);
      refreshForWaiting();
    },
    stop() {
      stopped = true;
      timer?.cancel();
    },
  };
}
