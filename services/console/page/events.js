// The event log, newest first.
import { element } from "./dom.js";
import { linkTo } from "./route.js";
import { clockText } from "./words.js";

const shownMax = 60;

/** @param {readonly import("../src/event-log.ts").LoggedEvent[]} events */
export function eventList(events) {
  if (events.length === 0) return [element("li", { class: "quiet" }, "No events yet. Try killing a zone.")];
  return events.slice(0, shownMax).map(({ id, at, sentence, tone }) =>
    element("li", { key: String(id), class: tone },
      element("a", { href: linkTo("requests", "", periodOf(at)), title: "List the requests at that time" },
        element("time", { datetime: new Date(at).toISOString() }, clockText(at))),
      element("span", {}, `${sentence}.`)));
}

/** Returns the seconds around an event, which include the failover that follows a fault. */
function periodOf(/** @type {number} */ at) {
  const second = Math.floor(at / 1000) * 1000;
  return { from: second - 1000, to: second + 5000 };
}
