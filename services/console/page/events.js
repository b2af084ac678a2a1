// The event log, newest first.
import { element } from "./dom.js";
import { clockText } from "./words.js";

const shownMax = 60;

/** @param {readonly import("../src/event-log.ts").LoggedEvent[]} events */
export function eventList(events) {
  if (events.length === 0) return [element("li", { class: "quiet" }, "No events yet. Try killing a zone below.")];
  return events.slice(0, shownMax).map(({ id, at, sentence, tone }) =>
    element("li", { key: String(id), class: tone },
      element("time", { datetime: new Date(at).toISOString() }, clockText(at)),
      element("span", {}, `${sentence}.`)));
}
