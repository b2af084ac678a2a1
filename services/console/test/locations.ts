// A synthetic location of a key on a cluster of three nodes.
import type { KeyLocation } from "@azimuth/operator/locate/key-location.ts";

const partition = {
  partition: 1,
  firstToken: "0000000000000000",
  lastToken: "ffffffffffffffff",
  position: 0,
  leader: "node-1",
  term: 1,
  items: 1,
  bytes: 9,
};
const nodes = [1, 2, 3].map((at) => ({ node: `node-${at}`, zone: `az-${at}` }));

export const location: KeyLocation = {
  table: "T",
  keyAttribute: { name: "id", type: "S" },
  moreKeys: [],
  key: "k",
  hash: "abcd000000000000",
  partition,
  holders: [1],
  partitions: [partition],
  ring: nodes.map((node, at) => ({ ...node, points: [(at + 1) / 4] })),
  join: null,
  walk: nodes.map((node) => ({ ...node, role: "follower", lag: 0, reason: "" })),
};
