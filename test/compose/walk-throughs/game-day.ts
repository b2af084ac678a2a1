// Follows "Play" of the game day, with a seed that makes the chosen zone lose power.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { incidentOf } from "@azimuth/console/incident/draw.ts";
import { readIncidentFile } from "@azimuth/console/incident/incident-file.ts";
import { placesOf } from "@azimuth/console/incident/places.ts";
import { planIncident } from "@azimuth/console/incident/plan-incident.ts";
import type { Page } from "playwright-core";
import { download, openTab, press, readLinkedPage, zones, type WalkThrough } from "./walk-through.ts";

export const gameDay: WalkThrough = {
  document: "docs/guides/game-day.md",
  heading: "Play",
  variants: zones,
  steps: [
    async ({ page, variant: zone }) => {
      await openTab(page, "Incident");
      await page.getByLabel("Seed (optional)").fill(String(await seedFor(zone)));
      await press(page, "Start a mystery incident");
      await page.getByText(/of the clients' \d+ attempts failed/).waitFor();
    },
    async ({ page, variant: zone }) => {
      const node = zone.replace("az", "node");
      const alerts = page.locator("#incident-signals .alerts");
      const line = alerts
        .getByRole("status")
        .locator("p", { hasText: `${node} does not respond`, hasNotText: "older than" });
      const name = await line.locator("b").innerText();
      await press(page, "I see a problem");
      await page.getByText("A problem was reported at").waitFor();
      await press(alerts, `${name}: firing`);
      assert.match(await alerts.locator(".runbook").innerText(), /Mitigation/);
    },
    async ({ page, variant: zone }) => {
      for (const [position, hint] of [
        /whether every process responds/,
        new RegExp(`Look at ${zone}`),
        /fall silent/,
      ].entries()) {
        await press(page, "Get a hint");
        assert.match(await page.locator("#incident-hints li").nth(position).innerText(), hint);
      }
      await submit(page, "Diagnose", ["Power loss", zone]);
      await page.locator("#incident-answers").getByText(`Power loss: ${zone}`).waitFor();
    },
    async ({ page, variant: zone }) => {
      await submit(page, "Mitigate", ["Restart", zone]);
      await page.getByText(`Restart ${zone}: applied`).waitFor();
      await page.waitForTimeout(10_000);
    },
    async ({ page, variant: zone }) => {
      await press(page, "End and debrief");
      await page.getByRole("link", { name: "Open the drill's report" }).waitFor();
      await page.locator("#incident-begin:enabled").waitFor();
      assert.equal(await page.innerText("#incident-grade"), "Diagnosis: correct");
      assert.match(await page.innerText("#incident-check"), /^The drill's check passed: /);
      // The effect is measured, and on a small machine the start of three processes can slow the clients.
      const effect = "(helped|harmed|no measurable effect|cannot tell)";
      assert.match(
        await download(page, "Download the debrief"),
        new RegExp(`Time to detect: \\d[^]*## Power loss: ${zone}[^]*## Restart ${zone}: ${effect}`),
      );
      assert.match(await readLinkedPage(page, "Open the drill's report"), new RegExp(`${zone} loses power`));
    },
  ],
};

async function seedFor(zone: string): Promise<number> {
  const [folder, name] = [new URL("../../../drills/mystery/", import.meta.url), "zone-without-power"];
  const file = await readIncidentFile(readFileSync(new URL(`${name}.yaml`, folder), "utf8"));
  if (typeof file === "string") assert.fail(file);
  const places = placesOf({
    nodes: zones.map((each) => ({ name: `node of ${each}`, zone: each, http: "" })),
    routers: [],
  });
  for (let seed = 1; ; seed++) {
    const plan = planIncident(file, { seed, places, hasBalancer: true });
    if (typeof plan === "string") assert.fail(plan);
    if (incidentOf(seed) === name && plan.steps[0]?.where[0] === zone) return seed;
  }
}

/** Chooses the options in the form under a heading, and submits it. */
async function submit(page: Page, heading: string, options: readonly string[]): Promise<void> {
  const form = page.locator(`h3:text-is("${heading}") ~ form`).first();
  for (const [position, label] of options.entries())
    await form.getByRole("combobox").nth(position).selectOption({ label });
  await form.getByRole("button").click();
}
