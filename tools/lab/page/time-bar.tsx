// The playback controls: play, step, speed, the timeline, and their keyboard shortcuts.
import { exactSecondsText } from "@azimuth/foundation/text/durations.ts";
import type { Command, View } from "../src/player/player.ts";
import { speeds } from "../src/view/words.ts";
import { isShown } from "./reveal.ts";
import { state, sendCommand } from "./store.ts";

const icons = {
  play: "M4 2l10 6-10 6z",
  pause: "M3 2h4v12H3zM9 2h4v12H9z",
  back: "M3 3h2v10H3zM13 3v10L6 8z",
  forward: "M11 3h2v10h-2zM3 3v10l7-5z",
};

const Icon = ({ name }: { name: keyof typeof icons }) => (
  <svg viewBox="0 0 16 16" aria-hidden="true">
    <path d={icons[name]} />
  </svg>
);

/** The slider position that the user chose, shown until the worker has caught up. */
let sought = { at: 0, command: 0 };

export function TimeBar({ view }: { view: View }) {
  const { at, newest, headingFor } = view;
  const toggle = view.isPlaying ? "pause" : "play";
  const length = Math.max(1, headingFor ?? newest);
  const seek = (to: number): void => {
    sought = { at: to, command: state.commandsSent + 1 };
    sendCommand({ kind: "seek", at: to });
  };
  const stepper = (direction: "back" | "forward", key: string) => (
    <button
      aria-label={`One event ${direction}`}
      title={`One event ${direction} (${key})`}
      onClick={() => sendCommand({ kind: "step", direction })}
    >
      <Icon name={direction} />
    </button>
  );
  const share = (
    <button class="share" onClick={() => sendCommand({ kind: "link" })}>
      Copy link
    </button>
  );
  if (!isShown(view, "controls")) return share;
  return (
    <>
      <div class="transport" role="group" aria-label="Time">
        <button title="Back five seconds (J)" onClick={() => sendCommand({ kind: "skip", ms: -5000 })}>
          −5 s
        </button>
        {stepper("back", ",")}
        <button
          class="primary"
          aria-label={view.isPlaying ? "Pause" : "Play"}
          title="Play or pause (K)"
          onClick={() => sendCommand({ kind: toggle })}
        >
          <Icon name={toggle} />
        </button>
        {stepper("forward", ".")}
        <select
          aria-label="Speed"
          onChange={({ currentTarget }) => sendCommand({ kind: "speed", speed: +currentTarget.value })}
        >
          {speeds.map((speed) => (
            <option value={speed} selected={speed === view.speed}>
              {speedName(speed)}
            </option>
          ))}
        </select>
      </div>
      <div class="line">
        <svg aria-hidden="true">
          {view.marks.map((mark) => (
            <rect class={mark.kind} x={`${((100 * mark.at) / length).toFixed(1)}%`} />
          ))}
        </svg>
        <input
          type="range"
          aria-label="Timeline"
          aria-valuetext={exactSecondsText(at)}
          min={0}
          max={length}
          step="any"
          value={state.commandsDone < sought.command ? sought.at : at}
          onInput={({ currentTarget }) => seek(currentTarget.valueAsNumber)}
        />
      </div>
      <p class="clock">
        <b role="timer">{exactSecondsText(at)}</b>
        <small>
          {headingFor !== undefined ? "replaying…" : at < newest ? `of ${exactSecondsText(newest)}` : "now"}
        </small>
      </p>
      {share}
    </>
  );
}

function speedName(speed: number): string {
  if (speed === speeds.at(-1)) return "fastest";
  return speed === 1 ? "real time" : speed < 1 ? `${Math.round(1 / speed)}× slower` : `${speed}× faster`;
}

export function handleKey(event: KeyboardEvent): void {
  const { view } = state;
  const isElsewhere = (event.target as Element).matches(
    "input:not([type]), input[type=number], textarea, select, dialog *",
  );
  if (view === undefined || isElsewhere || event.ctrlKey || event.metaKey || event.altKey) return;
  const changeSpeed = (by: number): Command => ({
    kind: "speed",
    speed: speeds[speeds.indexOf(view.speed) + by] ?? view.speed,
  });
  const commands: Record<string, Command> = {
    k: { kind: view.isPlaying ? "pause" : "play" },
    j: { kind: "skip", ms: -5000 },
    l: { kind: "skip", ms: 5000 },
    ",": { kind: "step", direction: "back" },
    ".": { kind: "step", direction: "forward" },
    "-": changeSpeed(-1),
    "+": changeSpeed(1),
    escape: { kind: "select", thing: undefined },
  };
  const command = commands[event.key.toLowerCase()];
  if (command !== undefined) sendCommand(command);
}
