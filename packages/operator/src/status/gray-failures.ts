// Reads from the nodes' status what they have detected: that they are degraded, or reach a process through a relay.
// It also reads which nodes and routers an operator has shifted.
import { listText } from "@azimuth/foundation/text/words.ts";
import type { NodeView } from "../cluster-status.ts";
import { listAt, numberAt, stringAt } from "../json-fields.ts";

const linksShownMax = 4;

/** Takes a node's response to GET /status. */
export function grayFailuresIn(body: unknown): Pick<NodeView, "degraded" | "relayed"> {
  const evidence = (body as { readonly degraded?: unknown } | undefined)?.degraded;
  const cause = stringAt(evidence, "cause");
  const degraded =
    cause === null
      ? undefined
      : {
          cause,
          ms: numberAt(evidence, "ms") ?? 0,
          peersMs: numberAt(evidence, "peersMs") ?? 0,
          reason: stringAt(evidence, "reason") ?? cause,
        };
  const relayed = listAt(body, "relayed").map((link) => ({
    peer: stringAt(link, "peer") ?? "",
    via: stringAt(link, "via") ?? "",
  }));
  return { ...(degraded && { degraded }), ...(relayed.length > 0 && { relayed }) };
}

/** Returns a sentence for the shifted nodes, one for each degraded node, and one for all relayed links. */
export function grayFailureProblems(nodes: readonly { readonly name: string; readonly body: unknown }[]): string[] {
  const shifted = nodes.filter(({ body }) => isShifted(body)).map(({ name }) => name);
  const problems = shifted.length === 0 ? [] : [`Leaders and reads are shifted away from ${listText(shifted)}.`];
  // Both ends of a link between two nodes report it.
  const textByLink = new Map<string, string>();
  for (const { name, body } of nodes) {
    const { degraded, relayed = [] } = grayFailuresIn(body);
    if (degraded !== undefined) problems.push(`${name} is degraded: ${degraded.reason}. ${reactionOf(body)}`);
    // In a cluster with several regions, a node's name begins with its region, which its peers' names lack.
    const region = name.slice(0, name.indexOf("/") + 1);
    for (const { peer, via } of relayed) {
      const ends = [name, region + peer].toSorted().join(" and ");
      textByLink.set(ends, `between ${ends} through ${via}`);
    }
  }
  if (textByLink.size === 0) return problems;
  const links = [...textByLink.values()].slice(0, linksShownMax);
  if (textByLink.size > links.length) links.push(`and ${textByLink.size - links.length} more`);
  return [...problems, `Messages are relayed around broken or slow links: ${links.join("; ")}.`];
}

function isShifted(body: unknown): boolean {
  return (body as { readonly isShifted?: unknown } | undefined)?.isShifted === true;
}

function reactionOf(body: unknown): string {
  const isMasked = (body as { readonly masksGrayFailures?: unknown }).masksGrayFailures !== false;
  return isMasked ? "Leaders and reads avoid it." : "The masking of gray failures is off.";
}

/** Takes a router's response to GET /status. */
export function slowZoneProblems(name: string, body: unknown): readonly string[] {
  const avoidance = stringAt(body, "avoidance");
  if (avoidance === "shifted") return [`Traffic is shifted away from ${name}, if a load balancer has other routers.`];
  if (avoidance !== "slow-zone") return [];
  return [`${name} is in a zone with slow links, and asks the load balancer to prefer other routers.`];
}
