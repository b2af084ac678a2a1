// The Incident page in a real browser, with scripted incidents. test/console/incident.test.ts plays real ones.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runningView } from "../src/incident/incident-view.ts";
import { needsBrowser } from "./browser.ts";
import { recordOf } from "./incident-records.ts";
import { changeNow, openPage } from "./page-fixture.ts";

const running = runningView(recordOf({ ended: null }), 120_000);

test("a link to a debrief that is gone says why, and offers a new incident", needsBrowser, async (context) => {
  const { page } = await openPage(context, "#incident/incident-1700000000000");
  assert.match(await page.innerText("#incident-page .problem"), /This console keeps debriefs only until it stops/);
  assert.ok(await page.isEnabled("#incident-begin"));
});

test("an answer is sent once, with the places that its form shows", needsBrowser, async (context) => {
  const { page } = await openPage(context, "#incident");
  await changeNow(page, () => ({ incident: running }));
  const sent: unknown[] = [];
  await page.route("**/api/incident/answer", (route) => {
    sent.push(route.request().postDataJSON());
    return route.fulfill({ status: 409, json: { error: "An incident takes 4 answers at most." } });
  });
  const [kind, place] = ["#incident-answer [name=name]", "#incident-answer [name=where]"];
  await page.selectOption(kind, "dead");
  await page.selectOption(place, "router-1");
  await page.selectOption(kind, "slow-disk");
  assert.equal(await page.inputValue(place), "", "a router has no disk");
  await page.selectOption(place, "node-2");
  await page.waitForResponse("**/api/now");
  await page.dblclick("#incident-answer button");
  await page.getByText("4 answers at most").waitFor();
  assert.deepEqual(sent, [{ name: "slow-disk", where: ["node-2"] }]);
  assert.match(await page.innerText("#incident-answer"), /4 answers at most/);
});

test("an incident without an answer ends only after a question", needsBrowser, async (context) => {
  const { page } = await openPage(context, "#incident");
  await changeNow(page, () => ({ incident: running }));
  let ends = 0;
  page.on("request", (request) => void (request.url().endsWith("/api/incident/end") && ends++));
  await page.click("#incident-end");
  await page.getByRole("button", { name: "Cancel" }).click();
  await page.click("#incident-end");
  await Promise.all([
    page.waitForResponse("**/api/incident/end"),
    page.getByRole("button", { name: "End the incident" }).click(),
  ]);
  assert.equal(ends, 1);
});
