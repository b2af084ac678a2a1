// Tests what the scenario `calls` makes of a problem if the guard has refused an outside host.
import assert from "node:assert/strict";
import { test } from "node:test";
import { OutsideHosts } from "@azimuth/harness/guard/outside-hosts.ts";
import { put, write } from "./sample-services.ts";
import { simulateCalls } from "./simulated-service.ts";

for (const isAlways of [true, false]) {
  test(`a hidden error ${isAlways ? "counts if the host is refused without faults too" : "after a refusal gives no verdict"}`, async () => {
    const [outside, refused] = [new OutsideHosts(), [] as string[]];
    outside.watch(() => refused.splice(0));
    const { problems, gap } = await simulateCalls({
      outside,
      traffic: write,
      async serve(own, { id }) {
        const hasFailed = await put(own, id).then(
          () => false,
          () => true,
        );
        if (isAlways || hasFailed) refused.push("mail.example.test");
        return [200, {}];
      },
    });
    assert.deepEqual([problems.length > 0, /may have caused/.test(gap?.message ?? "")], [isAlways, !isAlways]);
  });
}
