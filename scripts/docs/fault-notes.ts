// The paragraphs of docs/reference/faults.md that the fault catalog lacks, because they are too long for a help text.
import { shellBlock, table } from "./markdown.ts";

/** The Markdown blocks that end the section of a kind of fault. */
export const notesByKind: Readonly<Record<string, readonly string[]>> = {
  kill: [
    "A silent kill freezes a real process, and kills it just before its next start. Its operating system still " +
      "accepts new connections, and keeps the writes that were not synced; only a simulation loses those. The " +
      "notes of a drill's verdict say so.",
  ],
  loss: [
    "A message counts as one packet, and there is no congestion control, so heavy loss costs less throughput than " +
      "on a real network. Between regions and on the links of a service, every loss waits for a timeout.",
  ],
  shift: [
    "The replicas stay, and still vote. Eventually consistent reads stay too if the other replicas are less " +
      "healthy, or if the router is in the shifted zone. The status says what a remaining leader waits for.",
  ],
  "clock-jump": [
    "An SDK that corrects clock skew needs one retry after such a jump, and another when the fault ends. Some " +
      "effects outlast the fault:",
    table(
      ["Data", "After the clock is corrected"],
      [
        ["expired items, stream records and a `ClientRequestToken`", "stay deleted if they expired early"],
        ["stream and Kinesis records", "keep the wrong time, so `AT_TIMESTAMP` can begin at the wrong record"],
        ["an item of a global table", "keeps its version, which wins over concurrent writes, but not over later ones"],
        [
          "backups, restores and exports",
          "are complete, within [these limits](../reference/operations.md#wrong-clocks)",
        ],
        ["the times of tables and backups, and the expiry of backups", "are right if most nodes' clocks were"],
        ["metrics and alarms", "lack the minutes of the fault, and continue within three minutes"],
        ["leases, elections, capacity and the deduplication of retries", "are not affected"],
      ],
    ),
  ],
  endpoint: [
    "`silent` exposes a missing timeout, `stall` one that does not cover the body, and `trickle` one that restarts " +
      "with each read. If several faults select a request, the effect that is highest in the table applies. When the " +
      "fault ends, silent and stalled requests are closed, and trickling ones completed. Health checks and the other " +
      "AWS services keep working.",
    "The request log has the `error` `ConnectionRefused` for `no-new-connections`, and `ServiceUnavailable` for " +
      "`unavailable`. For `silent` it is `ClientDisconnected` if the client gave up, and otherwise `NoResponse`. " +
      "`stall` and `trickle` have those two values in `bodyError`.",
    "The lab has no connections, so there `no-new-connections` fails every selected request, `stall` loses the " +
      "response, and `trickle` and `wrong-crc32` have no effect.",
  ],
};

export const selectionNotes: readonly string[] = [
  "With `keys`, a batch or a transaction is selected if any of its keys is, and a request without a key at random. " +
    "`seed` chooses other keys.",
  "This command loses the response to the first attempt of the third UpdateItem on Orders:",
  shellBlock(["azimuth responses --effect lost --operation UpdateItem --table Orders --nth 3"]),
  "Counting starts when the fault begins. The routers of a region count together, which delays the matching calls " +
    "by a few writes. Each router counts `attempts` by itself if neither `nth` nor `times` is given, and likewise " +
    "recognises the retries of an SDK that does not mark them.",
];

export const rampNotes: readonly string[] = [
  "A ramp changes a share or a delay linearly. For `late` responses it applies to `percent` if that is given, and " +
    "otherwise to the delay.",
];

export const grayFailureBlocks: readonly string[] = [
  "## Gray failures",
  "The cluster [masks](../guides/drills.md#slow-nodes-and-broken-links) a node that is slow or partly unreachable. " +
    "In `status --json`, such a node has the member `degraded` or `relayed`.",
  table(
    ["Fault", "Reaction"],
    [
      [
        "a slow disk, or a slow or lossy network",
        "After about two seconds, the node is *degraded*: its leaders move, and eventually consistent reads avoid " +
          "it. It recovers about ten seconds after the fault, or later if the fault keeps returning.",
      ],
      ["a stalled disk", "The node is degraded. If the stall lasts, its replicas are replaced."],
      [
        "a slow or lossy zone",
        "In Compose and in simulations, traffic also leaves its router, unless no other is healthy. On Kubernetes, " +
          "new connections still reach that router, but are closed after one response.",
      ],
      ["a slow router", "It keeps its traffic until you [shift](#shift) it. The alert `RequestsSlow` names it."],
      ["a broken or slow link", "Another node that reaches both ends relays their messages."],
      [
        "a node that is absent for over a second, twice within a minute",
        "It gets no leaders or reads until it has stayed twice as long as between its absences.",
      ],
      [
        "most replicas of a partition are slow",
        "The partition stays slow. Elections may fail if the quorum's round trip exceeds twice the election timeout.",
      ],
    ],
  ),
  "The cluster does not detect a node's delay below about 20 ms, or a link's round trip below 100 ms at a router " +
    "and 250 ms between nodes. Nor does it detect a node that has no replicas or is short of CPU time. Rare losses, " +
    "delays of seconds and an overloaded machine slow the detection, or prevent it.",
];
