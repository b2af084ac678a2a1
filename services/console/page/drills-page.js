// The Drills page.
import { byId, element, patch } from "./dom.js";
import { drillPart } from "./drill.js";

/** @param {ReturnType<typeof import("./picture.js").pictureOf>} picture @param {import("./drill.js").Offer} offer */
export function showDrills(picture, offer) {
  patch(byId("drills-page"), element("section", { class: "card", "aria-labelledby": "drills-title" },
    element("h2", { id: "drills-title" }, "Drills"), ...drillPart(picture, offer)));
}
