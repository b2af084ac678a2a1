// The links between processes and the messages on them. During playback, a canvas draws the messages in every frame,
// extrapolating from the last view. While paused, they are buttons that a keyboard and a screen reader can reach.
import { useEffect, useRef } from "preact/hooks";
import type { Message, MessageKind } from "../src/recording/recording.ts";
import type { View } from "../src/player/player.ts";
import { linksOf, type LabProcess } from "../src/run/processes.ts";
import { faultsOnLink } from "../src/view/picture.ts";
import { messageLabel } from "../src/view/words.ts";
import { surfaceOf } from "./canvas.ts";
import { change, select, state, sendCommand } from "./store.ts";

/** A position, in percent of the network's area. */
type Point = readonly [x: number, y: number];

const legend: Readonly<Record<Exclude<MessageKind, "routine">, string>> = {
  request: "request", response: "response", append: "log entry", stored: "stored", vote: "election",
  confirm: "still leader?", copy: "index, copy",
};
/** The most messages that get labels. More labels would overlap. */
const labelledMax = 10;
/** The real time for which message positions are extrapolated when no new view arrives. */
const aheadMsMax = 200;

export function Network({ view }: { view: View }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    if (!view.isPlaying) return undefined;
    let frame = requestAnimationFrame(function draw() {
      if (canvas.current !== null && state.view !== undefined) drawMessages(canvas.current, state.view);
      frame = requestAnimationFrame(draw);
    });
    return () => cancelAnimationFrame(frame);
  }, [view.isPlaying]);
  const standing = view.isPlaying ? [] : shownOf(view);
  return <div class="network" role="group" aria-label="Messages in flight">
    <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true"
      onClick={() => view.isPlaying && sendCommand({ kind: "pause" })}>
      {linksOf(view.settings.nodes).map((ends) => {
        const [from, bend, to] = wireOf(view, ends[0].name, ends[1].name);
        const curve = `M${from} Q${bend} ${to}`;
        return <>
          <path class={linkClassOf(view, ends)} d={curve} />
          <path class="grip" d={curve} onClick={() => select({ kind: "link", ends })} />
        </>;
      })}
    </svg>
    <canvas ref={canvas} hidden={!view.isPlaying} aria-hidden="true" />
    {standing.map((message) => {
      const { id, kind, from, to, lostAt } = message;
      const [x, y] = placeOf(view, message, 0.12 + 0.76 * shareOf(view, message, view.at));
      const isFollowed = view.explanation?.story?.messages.includes(id) === true;
      const isLabelled = isFollowed || (areFew(standing) && kind !== "routine");
      return <button key={id} class={`message ${kind}`} style={{ left: `${x}%`, top: `${y}%` }}
        aria-current={isFollowed}
        aria-label={`${messageLabel(message)} from ${from} to ${to}${lostAt === undefined ? "" : ", lost"}`}
        onClick={() => select({ kind: "message", id })}>{isLabelled && labelOf(view, message)}</button>;
    })}
  </div>;
}

export function Legend() {
  return <p class="legend">
    <span>★ leader</span>
    <span>? candidate</span>
    {Object.entries(legend).map(([kind, name]) => <span><i class={kind} />{name}</span>)}
    <label>
      <input type="checkbox" checked={state.showsRoutine}
        onChange={() => change({ showsRoutine: !state.showsRoutine })} />
      heartbeats
    </label>
  </p>;
}

function drawMessages(canvas: HTMLCanvasElement, view: View): void {
  const { pen, width, height, em, colour } = surfaceOf(canvas);
  const at = view.at + Math.min(performance.now() - state.viewAt, aheadMsMax) * Math.min(view.speed, 10);
  const messages = shownOf(view);
  const isLabelled = view.speed <= 0.01 && areFew(messages);
  for (const message of messages) {
    const share = shareOf(view, message, at);
    if (share >= 1) continue;
    const [x, y] = placeOf(view, message, share);
    pen.fillStyle = colour(message.kind);
    pen.globalAlpha = message.lostAt === undefined ? 1 : 1 - share;
    pen.beginPath();
    pen.arc(x * width / 100, y * height / 100, em * (message.kind === "routine" ? 0.18 : 0.36), 0, 2 * Math.PI);
    pen.fill();
    if (isLabelled && message.kind !== "routine") {
      pen.fillText(messageLabel(message), x * width / 100 + 0.6 * em, y * height / 100);
    }
  }
}

function areFew(messages: readonly Message[]): boolean {
  return messages.filter(({ kind }) => kind !== "routine").length <= labelledMax;
}

function shownOf({ messages }: View): readonly Message[] {
  return messages.filter(({ kind }) => state.showsRoutine || kind !== "routine");
}

function shareOf({ trailMs }: View, message: Message, at: number): number {
  return (at - message.at) / Math.max(message.arrivesAt - message.at, trailMs);
}

/** Returns a message's label, with an arrow for its direction or a cross if it is lost. */
function labelOf(view: View, message: Message): string {
  const [from, , to] = wireOf(view, message.from, message.to);
  const arrow = from[1] === to[1] ? (from[0] < to[0] ? "→" : "←") : from[1] < to[1] ? "↓" : "↑";
  return `${message.lostAt === undefined ? arrow : "✕"} ${messageLabel(message)}`;
}

function placeOf(view: View, message: Message, share: number): Point {
  const [from, bend, to] = wireOf(view, message.from, message.to);
  const along = (axis: 0 | 1): number =>
    (1 - share) ** 2 * from[axis] + 2 * share * (1 - share) * bend[axis] + share ** 2 * to[axis];
  return [along(0), along(1)];
}

/** Returns a link as a quadratic curve: straight from a router, arched between two nodes. */
function wireOf({ settings }: View, one: string, other: string): readonly [Point, Point, Point] {
  const portOf = (name: string): Point => {
    const number = Number(name.at(-1)) - 1;
    const middle = ((number % 3) + 0.5) * 100 / 3;
    if (name.startsWith("router")) return [middle, 0];
    return [settings.nodes === 3 ? middle : middle + (number < 3 ? -7.5 : 7.5), 100];
  };
  const [from, to] = [portOf(one), portOf(other)];
  return [from, [(from[0] + to[0]) / 2, from[1] === to[1] ? 100 - 1.9 * Math.abs(from[0] - to[0]) : 50], to];
}

function linkClassOf(view: View, ends: readonly LabProcess[]): string {
  if (ends.some(({ name }) => view.power[name] === "off")) return "dead";
  const kinds = faultsOnLink(view, ends).map(({ fault }) => fault.kind);
  return kinds.includes("cut") ? "cut" : kinds.length > 0 ? "slow" : "";
}
