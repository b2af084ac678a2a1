// Tests that the page's copy of a formatter agrees with the original.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ageText } from "@azimuth/foundation/text/durations.ts";
import { bytesText } from "@azimuth/foundation/text/sizes.ts";
import { ageText as pageAgeText, bytesText as pageText } from "../page/words.ts";

test("the page shows a size as the status and the events do", () => {
  for (let power = 0; power <= 52; power++) {
    for (const bytes of [2 ** power - 1, 2 ** power, 1.37 * 2 ** power])
      assert.equal(pageText(bytes), bytesText(bytes));
  }
});

test("the page shows an age as the status does", () => {
  for (const ms of [-5_000, 0, 119_499, 119_500, 7_199_499, 7_199_500, 1e9]) assert.equal(pageAgeText(ms), ageText(ms));
});
