// The Cluster page: the diagram, the timeline with the drill's controls, the active faults and the events.
import { act } from "./actions.js";
import { drawDiagram } from "./diagram.js";
import { byId, patch } from "./dom.js";
import { drillPart } from "./drill.js";
import { eventList } from "./events.js";
import { currentFaults } from "./faults.js";
import { drawRegions } from "./regions.js";
import { linkTo } from "./route.js";
import { openTarget, updateTarget } from "./target-dialog.js";
import { Timeline } from "./timeline.js";

const timeline = new Timeline("timeline", (period) => (location.hash = linkTo("requests", "", period)));

/**
 * @param {import("./picture.js").Picture} picture
 * @param {{ offer: import("./drill.js").Offer, faultKinds: readonly import("./faults.js").Kind[] }} catalogs
 */
export function drawOverview(picture, { offer, faultKinds }) {
  patch(byId("drill"), ...drillPart(picture, offer));
  patch(byId("faults"), ...currentFaults(picture));
  patch(byId("events"), ...eventList(picture.events));
  updateTarget(picture, faultKinds);
  byId("inject").onclick = () => openTarget("");
  byId("heal-all").onclick = () => act("heal", {}, "Heal all");
  const drawDiagrams = () => drawDiagram(drawRegions(picture, drawDiagrams));
  drawDiagrams();
  timeline.draw(picture);
}
