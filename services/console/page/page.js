// The console's page: polls the console's API, keeps the latest responses as its only state, and renders every section
// from that. A button sends one request (actions.js).
import { explainAccess, showAccess } from "./access.js";
import { afterEachAction, keepFocus } from "./actions.js";
import { showCapacity } from "./capacity.js";
import { byId, element, patch } from "./dom.js";
import { drillPart } from "./drill.js";
import { showDrills } from "./drills-page.js";
import { eventList } from "./events.js";
import { currentFaults, faultForm } from "./faults.js";
import { showHeat } from "./heat.js";
import { partitionGroups } from "./partitions.js";
import { filterTables, pictureOf } from "./picture.js";
import { ringShapes } from "./ring.js";
import { currentRoute } from "./route.js";
import { get } from "./server.js";
import { openTable, showTables } from "./tables.js";
import { timeline, trafficNumbers } from "./timeline.js";
import { processCards, zoneCards } from "./zones.js";

/** @typedef {ReturnType<typeof pictureOf>} Picture */
/** @typedef {import("./route.js").Route} Route */

const refreshMs = 1000;

/**
 * The pages. `open` runs when the fragment changes, and `draw` after that and after each poll.
 * @type {Record<Route["page"], { open?: (route: Route) => void, draw: (picture: Picture) => void }>}
 */
const pages = {
  overview: { draw: drawOverview },
  partitions: { open: () => void Promise.all([showCapacity(), showHeat()]), draw: drawPartitions },
  tables: { open: ({ name }) => void openTable(name), draw: ({ tableNames }) => showTables(tableNames) },
  drills: { draw: (picture) => showDrills(picture, state.offer) },
  access: { draw: () => void showAccess() },
};

const state = {
  /** @type {Picture | undefined} */
  picture: undefined,
  /** The error of the last poll, or empty if it succeeded. */
  pollError: "",
  filter: "",
  /** The kind of fault that the form is for. */
  fault: "kill",
  /** The fault catalog. @type {import("./faults.js").Kind[]} */
  faultKinds: [],
  /** The drills and loads that can be started. @type {import("./drill.js").Offer} */
  offer: { drills: [], loads: [] },
};
let nextRefresh;

async function refresh() {
  try {
    if (state.faultKinds.length === 0) state.faultKinds = (await get("fault-kinds")).kinds;
    state.picture = pictureOf(await get("now"));
    state.pollError = "";
  } catch (error) {
    state.pollError = error.message;
  } finally {
    clearTimeout(nextRefresh);
    nextRefresh = setTimeout(refresh, document.hidden ? refreshMs * 5 : refreshMs);
    draw();
    keepFocus();
  }
}

function draw() {
  const { picture, pollError } = state;
  const summary = pollError !== "" || picture === undefined
    ? { text: `The console does not respond (${pollError}); the data below is stale.`, severity: "bad" }
    : picture.summary;
  patch(byId("summary"), summary.text);
  byId("summary").className = `summary ${summary.severity}`;
  if (picture === undefined) return;
  patch(byId("cluster"), picture.cluster);
  patch(byId("endpoint"), picture.endpoint === null ? "" : `Endpoint ${picture.endpoint}`);
  patch(byId("problems"), ...picture.problems.map((problem) => element("li", {}, problem)));
  pages[currentRoute().page].draw(picture);
}

/** @param {Picture} picture */
function drawOverview(picture) {
  patch(byId("drill"), ...drillPart(picture, state.offer));
  drawTraffic(picture);
  patch(byId("zones"), ...zoneCards(picture));
  patch(byId("fault-form"), faultForm(picture, state.faultKinds, state.fault, (kind) => {
    state.fault = kind;
    draw();
  }));
  patch(byId("faults"), ...currentFaults(picture));
  patch(byId("events"), ...eventList(picture.events));
  patch(byId("processes"), ...processCards(picture));
}

/** @param {Picture} picture */
function drawPartitions(picture) {
  const tables = filterTables(picture.tables, state.filter);
  patch(byId("partitions"), ...partitionGroups(tables, picture.accentOf));
  patch(byId("ring"), ...ringShapes(tables));
}

/** @param {Picture} picture */
function drawTraffic({ traffic, seenFaults }) {
  const svg = byId("timeline");
  const letter = Number.parseFloat(getComputedStyle(document.documentElement).fontSize) / 16;
  const width = Math.round(svg.parentNode.clientWidth / letter) - 30;
  const { height, label, shapes } = timeline(traffic, seenFaults, width);
  svg.setAttribute("viewBox", `0 0 ${width} ${height}`);
  svg.setAttribute("aria-label", label);
  patch(svg, ...shapes);
  patch(byId("numbers"), ...trafficNumbers(traffic));
}

/** Shows the page that the URL's fragment names. */
function showPage() {
  const route = currentRoute();
  for (const name of Object.keys(pages)) {
    byId(`${name}-page`).hidden = name !== route.page;
    byId(`to-${name}`).ariaCurrent = name === route.page ? "page" : null;
  }
  document.title = `${byId(`to-${route.page}`).textContent} · Azimuth`;
  pages[route.page].open?.(route);
  draw();
}

byId("filter").addEventListener("input", () => {
  state.filter = byId("filter").value;
  draw();
});
byId("explain").addEventListener("submit", explainAccess);
afterEachAction(refresh);
get("drills").then((offer) => {
  state.offer = offer;
  draw();
}).catch(() => undefined);
addEventListener("hashchange", showPage);
showPage();
refresh();
