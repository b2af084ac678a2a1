// Sends control commands to the leader of group 0. It tries the process that answered last, then the nodes
// that hold group 0, one after another, and follows their hints. Until the deadline it repeats commands that
// certainly were not carried out. A command whose outcome is unknown is repeated only when that does no harm,
// or when the control plane can recognise it by its identity (control-plane, decide/once.ts).
import type { Clock } from "@azimuth/foundation/clock.ts";
import { decodeBody, encodeBody } from "@azimuth/rpc/body-codec.ts";
import type { Plain } from "@azimuth/rpc/messages.ts";
import type { Requester, RequestResult } from "@azimuth/rpc/requests.ts";
import type { ControlOutcome, ControlRequest } from "./commands.ts";
import { reasonIn } from "../delivery/dispatch.ts";
import { controlGroup } from "../map/cluster-map.ts";
import { RetryCauses } from "../delivery/retry-causes.ts";

export const controlMethod = "control";

/** Pause before the next attempt when group 0 has no leader. */
const retryPauseMs = 50;
/** It may hold a command for a second (wait-queue.ts). */
const attemptTimeouts = { silenceMs: 1500, mostMs: 3000 };
const noToken = new Uint8Array(0);

export type ControlResult =
  | { readonly status: "ok"; readonly outcome: ControlOutcome }
  /** No leader has answered in time. `mayHaveHappened`: what the command changes may have changed, or may yet. */
  | { readonly status: "unavailable"; readonly reason: string; readonly mayHaveHappened: boolean };

export interface ControlSendOptions {
  readonly trace: string;
  readonly deadlineMs: number;
  /** Doing it twice is as good as once. */
  readonly repeatable: boolean;
  /** Of a command that is to be done once however often it is sent; the token has 16 bytes. */
  readonly identity?: { readonly requestToken: Uint8Array; readonly firstAttempt: number } | undefined;
}

export interface ControlClient {
  /** `done` runs exactly once. */
  send(command: ControlRequest, options: ControlSendOptions, done: (result: ControlResult) => void): void;
}

export interface ControlClientDeps {
  readonly clock: Clock;
  readonly requester: Requester;
  /** Names of processes that may hold group 0, best first. */
  candidates(): readonly string[];
  /** Names of all nodes that do not answer at present, for the reason of a failure. */
  outOfReach?(): readonly string[];
  nameOfNode(node: number): string | undefined;
}

/** The process to ask first; shared by all commands. */
interface Aim {
  leader: string | undefined;
  turn: number;
}

export function createControlClient(deps: ControlClientDeps): ControlClient {
  const aim: Aim = { leader: undefined, turn: 0 };
  return {
    send: (command, options, done) => new Errand(deps, aim, command, options, done).attempt(),
  };
}

/** One command on its way, over all its attempts. */
class Errand {
  readonly #deps: ControlClientDeps;
  readonly #aim: Aim;
  readonly #options: ControlSendOptions;
  readonly #done: (result: ControlResult) => void;
  readonly #deadline: number;
  readonly #body: Uint8Array;
  readonly #retryCauses: RetryCauses;
  #attempts = 0;
  #mayHaveHappened = false;

  constructor(
    deps: ControlClientDeps, aim: Aim, command: ControlRequest, options: ControlSendOptions,
    done: (result: ControlResult) => void,
  ) {
    this.#deps = deps;
    this.#aim = aim;
    this.#options = options;
    this.#done = done;
    this.#retryCauses = new RetryCauses(deps.outOfReach);
    this.#deadline = deps.clock.now() + options.deadlineMs;
    this.#body = encodeBody(command as unknown as Plain);
  }

  attempt = (): void => {
    const { clock, requester } = this.#deps;
    const target = this.#nextTarget();
    if (target === undefined) return this.#pauseThenRetry();
    const { trace, identity } = this.#options;
    const request = {
      method: controlMethod,
      group: controlGroup,
      epoch: 0,
      trace,
      requestToken: identity?.requestToken ?? noToken,
      attempt: (identity?.firstAttempt ?? 0) + this.#attempts,
      body: this.#body,
    };
    const leftMs = Math.max(1, this.#deadline - clock.now());
    const { silenceMs, mostMs } = attemptTimeouts;
    const timeouts = { silenceMs: Math.min(leftMs, silenceMs), mostMs: Math.min(leftMs, mostMs) };
    requester.request(target, request, timeouts, (result) => this.#answered(target, result));
  };

  #nextTarget(): string | undefined {
    if (this.#aim.leader !== undefined) return this.#aim.leader;
    const candidates = this.#deps.candidates();
    return candidates[this.#aim.turn++ % candidates.length];
  }

  #answered(target: string, result: RequestResult): void {
    if (result.kind === "response" && result.status === "ok") {
      this.#aim.leader = target;
      return this.#done({ status: "ok", outcome: decodeBody<ControlOutcome>(result.body) });
    }
    this.#aim.leader = undefined;
    if (result.kind !== "response") {
      this.#retryCauses.noteSilence(target, result);
      return this.#lost();
    }
    if (result.status === "not-leader") {
      return this.#redirected(target, decodeBody<{ readonly leader: number }>(result.body).leader);
    }
    this.#retryCauses.note(target, `${reasonIn(result.body) ?? result.status} at`);
    // It may say so of a command that is in its log.
    if (result.status === "unavailable") this.#lost();
    else this.#pauseThenRetry();
  }

  #redirected(target: string, leader: number): void {
    const hinted = this.#deps.nameOfNode(leader);
    this.#retryCauses.note(target, hinted === undefined ? "no leader known to" : `${hinted} taken for the leader by`);
    if (hinted === undefined || hinted === target) return this.#pauseThenRetry();
    this.#aim.leader = hinted;
    if (this.#deps.clock.now() < this.#deadline) this.attempt();
    else this.#giveUp();
  }

  /** The attempt may have taken effect, or may yet. */
  #lost(): void {
    this.#mayHaveHappened = true;
    this.#attempts++;
    if (this.#options.repeatable || this.#options.identity !== undefined) this.#pauseThenRetry();
    else this.#giveUp();
  }

  #pauseThenRetry(): void {
    const { clock } = this.#deps;
    if (clock.now() + retryPauseMs >= this.#deadline) this.#giveUp();
    else clock.after(retryPauseMs, this.attempt);
  }

  #giveUp(): void {
    this.#done({ status: "unavailable", reason: String(this.#retryCauses), mayHaveHappened: this.#mayHaveHappened });
  }
}
