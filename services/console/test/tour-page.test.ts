// The Tour page in a real browser, with a scripted tour. test/console/tour.test.ts takes the real one.
import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { moment, type Moment } from "../src/tour/replay.ts";
import { tourSteps } from "../src/tour/tour-steps.ts";
import type { TourView } from "../src/tour/tour.ts";
import { needsBrowser } from "./browser.ts";
import { location } from "./locations.ts";
import { openPage } from "./page-fixture.ts";

/** Opens a tour that waits after `done` steps, each of which has the same moments. */
async function openTour(context: TestContext, done: number, moments: readonly Moment[], isLocal = true) {
  const { page } = await openPage(context, "#incident");
  const result = { sentences: ["It is done."], commands: ["azimuth events"], location, moments };
  const results = Array.from({ length: done }, () => result);
  const tour: TourView = { steps: tourSteps, results, state: "waiting", question: null, notice: null, isLocal };
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.route("**/api/tour", (route) => route.fulfill({ json: tour }));
  await page.reload();
  await page.click("#tour-banner a");
  await page.waitForSelector("#tour-steps a");
  return page;
}

test("the buttons of step 6 stay on the screen, however high its picture is", needsBrowser, async (context) => {
  const caption =
    "Partition 1 has split because it ran for 5 s at 200% of its throughput limit. The new partition 2 takes over " +
    "part of its keys. Meanwhile node-2 has become the leader: the cluster moves leaders to balance its load. " +
    "The cluster moves a copy to node-1, node-2, and node-3.";
  const split = moment(location, caption, () => ({ note: "moving here" }));
  const replicas = split.replicas.flatMap((replica) => [replica, { ...replica, partition: 2 }]);
  const page = await openTour(context, 6, [split, { ...split, replicas }]);
  const onAll = ["#tour-next", "#tour-play", "#tour-caption"];
  for (const [width, height, parts] of [
    [1280, 720, [...onAll, "#tour-open-details", "#tour-end"]],
    [1280, 640, [...onAll, "#tour-open-details", "#tour-end"]],
    [390, 844, onAll],
  ] as const) {
    await page.setViewportSize({ width, height });
    for (const part of parts) {
      const box = (await page.locator(part).boundingBox())!;
      assert.ok(box.y >= 0 && box.y + box.height <= height, `${part} at ${width} by ${height} px`);
    }
  }
});

test("the shell commands of a cluster in containers need no npx", needsBrowser, async (context) => {
  const page = await openTour(context, 1, [], false);
  await page.click("#tour-open-details");
  const text = await page.innerText("#tour-commands");
  assert.match(text, /docker compose run/);
  assert.doesNotMatch(text, /npx/);
});

test("a double click sends one step, and its error stands beside the button", needsBrowser, async (context) => {
  const page = await openTour(context, 1, []);
  const sent: unknown[] = [];
  await page.route("**/api/tour/step", (route) => {
    sent.push(route.request().postDataJSON());
    return route.fulfill({ status: 409, json: { error: "A drill is running." } });
  });
  await page.dblclick("#tour-next");
  await page.getByText("Tour: A drill is running.").waitFor();
  assert.deepEqual(sent, [{ step: 1, isConfirmed: false }]);
  assert.match(await page.innerText("#tour-controls"), /A drill is running/);
});

test("another page keeps polling a tour in progress, and its Ring link has the key", needsBrowser, async (context) => {
  const page = await openTour(context, 1, []);
  await page.click("#to-incident");
  await page.waitForSelector("#tour-banner");
  for (let poll = 0; poll < 2; poll++) await page.waitForRequest("**/api/tour");
  assert.equal(await page.getAttribute("#to-locate", "href"), "#locate/T?key=k");
});
