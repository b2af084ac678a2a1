import assert from "node:assert/strict";
import { test } from "node:test";
import { parseMembers } from "@azimuth/operator/members.ts";
import { networkSides, processesIn } from "@azimuth/operator/regions/fault-targets.ts";

test("a link to the same side and a link to an unknown name are rejected for their own reasons", () => {
  const members = { nodes: parseMembers("node-1=az-1=n1:1,node-2=az-2=n2:1"), routers: [] };
  const sideOf = (place: string) => ({ place, processes: processesIn(members, place) });
  assert.deepEqual(
    ["node-1", "az-9"].map((from) => networkSides(members, sideOf("az-1"), sideOf(from))),
    [
      "Both ends of the link are in az-1. Name another zone or process as the other end.",
      "No process outside az-1 is named az-9.",
    ],
  );
});
