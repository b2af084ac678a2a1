// Watches a run and writes its film. It only reads the cluster. Without a film it still counts messages and calls and
// keeps the fingerprint, so that a spare run can take over the film of another at any moment.
import { crc32 } from "node:zlib";
import type { WireMessage } from "@azimuth/rpc/messages.ts";
import type { Operator } from "@azimuth/simulation/world/operator.ts";
import type { ProcessClock } from "@azimuth/simulation/world/virtual-time.ts";
import type { World } from "@azimuth/simulation/world/world.ts";
import type { Answer } from "../run/send-call.ts";
import { describeFailure } from "../view/failures.ts";
import { isOfLoad, type Call, type FaultState, type Film, type Message, type Note, type Stop } from "./film.ts";
import { keepEntries, shootMap, shootReplicas } from "./shoot-state.ts";
import { ReadRounds, summarise } from "./summarise-message.ts";

/** For how long a message is shown that is dropped as it sets out. */
const droppedFlightMs = 6;
const nothing = (): void => {};

export class Camera {
  readonly #world: World;
  readonly #operator: Operator;
  readonly #now: () => number;
  readonly #processes: readonly string[];
  readonly #runsSeen = new WeakMap<ProcessClock, number>();
  readonly #rounds = new ReadRounds();
  #film: Film | undefined;
  #messages = 0;
  #calls = 0;
  #order = 0;
  #hash = 0;
  /** Parts of whole copies of partitions that were sent so far. */
  snapshotChunks = 0;

  constructor(world: World, operator: Operator, now: () => number) {
    this.#world = world;
    this.#operator = operator;
    this.#now = now;
    this.#processes = [...world.nodes.keys(), ...world.routers.keys()];
    world.network.watch = (from, to, message, ms) => this.#message(from, to, message, ms);
  }

  /** The film must end at the run's present moment. */
  insert(film: Film): void {
    this.#film = film;
  }

  /** Keeps what the events of this moment have changed. */
  shoot(): void {
    const [film, world, at] = [this.#film, this.#world, this.#now()];
    if (film === undefined) return;
    shootMap(film, at, this.#operator.map());
    for (const name of this.#processes) {
      const clock = world.clockOf(name);
      const power = clock === undefined ? "off" : clock.isPaused ? "paused" : "running";
      const track = film.powerByProcess.get(name) ?? [];
      if (track.at(-1)?.power !== power) film.powerByProcess.set(name, [...track, { at, power }]);
      const life = world.nodes.get(name)?.life;
      if (life?.node === undefined || this.#runsSeen.get(life.clock) === life.clock.runs) continue;
      this.#runsSeen.set(life.clock, life.clock.runs);
      if (shootReplicas(film, at, name, life)) this.#happened();
    }
    if (world.failure !== undefined) this.note("broken", describeFailure(world.failure));
    film.moments.push({ at, events: world.time.events, hash: this.#hash });
  }

  note(kind: Note["kind"], text: string): void {
    this.#film?.notes.push({ at: this.#now(), kind, text, group: undefined });
    this.#happened();
  }

  stop(stop: Omit<Stop, "at">): void {
    this.#film?.stops.push({ at: this.#now(), ...stop });
    this.#happened();
  }

  faultsAre(faults: readonly FaultState[]): void {
    this.#film?.faults.push({ at: this.#now(), faults });
  }

  /** Returns the call's id. */
  callBegins(begun: Pick<Call, "client" | "zone" | "router" | "request">): number {
    const call: Call = { at: this.#now(), id: this.#calls++, order: this.#order++, end: undefined, ...begun };
    this.#film?.calls.push(call);
    if (!isOfLoad(call)) this.#film?.ownCalls.push(call);
    this.#happened();
    return call.id;
  }

  callEnds(id: number, answer: Answer): void {
    const order = this.#order++;
    this.#mix(crc32(answer.body) + id);
    const call = this.#film?.calls[id];
    if (call !== undefined) call.end = { at: this.#now(), order, ...answer };
    this.#happened();
  }

  #message(from: string, to: string, wire: WireMessage, ms: number | undefined): () => void {
    if (from === "operator" || to === "operator") return nothing;
    const [film, at, id] = [this.#film, this.#now(), this.#messages++];
    this.#mix(Math.round(at * 1000) + from.charCodeAt(from.length - 1) * 256 + to.charCodeAt(to.length - 1));
    this.#mix("body" in wire ? wire.body.length : wire.kind === "raft" ? wire.message.index : 0);
    if (wire.kind === "snapshot-chunk") this.snapshotChunks++;
    const confirming = wire.kind === "heartbeats" ? this.#rounds.newIn(wire) : undefined;
    if (film !== undefined) {
      const flightMs = ms ?? droppedFlightMs;
      const { kind, type, group = 0, term = 0, index = 0, entries = 0, refuses = false, call, token } =
        summarise(wire, confirming);
      const message: Message = {
        id, at, from, to, arrivesAt: at + flightMs, lostAt: ms === undefined ? at : undefined,
        kind, type, group, term, index, entries, refuses, call, token,
      };
      film.messages.push(message);
      film.flightMsMax = Math.max(film.flightMsMax, flightMs);
      if (wire.kind === "raft") keepEntries(film, at, wire.group, wire.message.entries);
      if (kind !== "routine") this.#happened();
    }
    return () => {
      const message = this.#film?.messages[id];
      if (message !== undefined) message.lostAt = this.#now();
    };
  }

  #happened(): void {
    const at = this.#now();
    if (this.#film?.happenings.at(-1)?.at !== at) this.#film?.happenings.push({ at });
  }

  /** A step of FNV-1a, on whole words. */
  #mix(value: number): void {
    this.#hash = Math.imul(this.#hash ^ value, 16_777_619);
  }
}
