// The links of the cluster diagram. They are drawn over the boxes' measured positions, so they follow any layout. Each
// link has a button in its middle that cuts or heals it, and moving dots while it carries traffic.
import type { DescribedFault } from "../../src/cluster-watch.ts";
import { ActionButton } from "../components/action-button.tsx";
import { Icon } from "../components/icon.tsx";
import { linkAround, type LinkShape, type Point } from "../geometry.ts";
import type { Send } from "../use-action.ts";
import { bottomOf, boxIn, fromRouters, rowIn, sideBySide, type Box } from "./boxes.ts";
import type { RegionPicture } from "./picture.ts";
import { balancerName, serviceLinksOf } from "./service-links.ts";
import { linksOf, routersName, type Link } from "./topology.ts";

/** The measured diagram. With a service, `clients` is the box of its users, and `routing` its load balancer. */
export interface DiagramBoxes {
  readonly clients: Box;
  readonly routing: Box;
  readonly zones: readonly Box[];
  /** The height of the free space below the zones. */
  readonly room: number;
}

interface PlacedLink extends LinkShape {
  readonly link: Link;
  readonly isFlowing: boolean;
  readonly isReversed: boolean;
}

/** The users' requests flow if there was one in this time. */
const usersRecentMs = 4_000;
const iconByState = { up: "cut", cut: "cut", impaired: "warning", down: "down" } as const;

export function measureDiagram(diagram: Element): DiagramBoxes {
  const [clients, routing] = diagram.querySelectorAll(".front > .box:not([hidden])");
  const { boxes: zones, room } = rowIn(diagram);
  return { clients: boxIn(diagram, clients!), routing: boxIn(diagram, routing!), zones, room };
}

export function placeLinks(picture: RegionPicture, { routing, zones: boxes, room }: DiagramBoxes): PlacedLink[] {
  const { zones, leadingZones, writingZones, isBusy, hasService } = picture;
  const indexOf = (zone: string) => zones.findIndex(({ name }) => name === zone);
  const toZone = (index: number) => fromRouters(routing, boxes[index]!, (index + 1) / (zones.length + 1));
  const ofDatabase = linksOf(picture).flatMap((link): PlacedLink[] => {
    const [{ name: one }, { name: other }] = link.ends;
    const [from, to] = [indexOf(one), indexOf(other)];
    if (one === routersName) {
      const isFlowing = isBusy && leadingZones.includes(other);
      return hasService ? [] : [{ link, isFlowing, isReversed: false, ...toZone(to) }];
    }
    const [left, right] = [boxes[from]!, boxes[to]!];
    const shape = to === from + 1 ? sideBySide(left, right) : linkAround(bottomOf(left), bottomOf(right), room * 0.6);
    const isReversed = !writingZones.includes(one);
    return [{ link, isFlowing: !isReversed || writingZones.includes(other), isReversed, ...shape }];
  });
  const ofService = serviceLinksOf(picture).map(({ link, zone, isRemoved }) => ({
    link,
    isFlowing: hasUsers(picture) && !isRemoved,
    isReversed: false,
    ...toZone(zone),
  }));
  return [...ofDatabase, ...ofService];
}

function hasUsers({ users, at }: RegionPicture): boolean {
  return users.some(({ from }) => from >= at - usersRecentMs);
}

interface WiresProps {
  readonly picture: RegionPicture;
  readonly boxes: DiagramBoxes;
  readonly links: readonly PlacedLink[];
}

/** Draws the line from the clients to the routers, and those of the links. */
export function Wires({ picture, boxes: { clients, routing }, links }: WiresProps) {
  const { routers, outsideFaults, hasService, isBusy } = picture;
  const entry = clients.right <= routing.left ? sideBySide(clients, routing) : fromRouters(clients, routing, 0.5);
  const isEndpointUp =
    routers.some(({ state }) => state === "running") &&
    !outsideFaults.some(({ cause, ended }) => cause === "endpoint" && ended === null);
  const state = hasService || isEndpointUp ? "up" : "down";
  return (
    <>
      <Wire path={entry.path} state={state} isFlowing={hasService ? hasUsers(picture) : isBusy} />
      {links.map(({ link, path, isFlowing, isReversed }) => (
        <Wire key={keyOf(link)} path={path} state={link.state} isFlowing={isFlowing} isReversed={isReversed} />
      ))}
    </>
  );
}

interface WireProps {
  readonly path: string;
  readonly state: Link["state"];
  readonly isFlowing?: boolean;
  readonly isReversed?: boolean;
}

export function Wire({ path, state, isFlowing = false, isReversed = false }: WireProps) {
  const hasFlow = isFlowing && (state === "up" || state === "impaired");
  return (
    <g class={`link-${state}`}>
      <path class="wire" d={path} />
      {hasFlow && <path class={isReversed ? "flow reversed" : "flow"} d={path} />}
    </g>
  );
}

export function LinkButtons({ links }: { readonly links: readonly PlacedLink[] }) {
  return links.map(({ link, middle }) => {
    const [one, other] = link.ends;
    // A network fault of an instance has no other side, and a zone cannot be cut off from its own router.
    const routers = one.members.filter(({ zone }) => zone !== other.name).map(({ name }) => name);
    const sides = one.name === routersName ? routers : [one.name === balancerName ? undefined : one.name];
    const cuts = sides.map((from) => ({ target: other.name, from }));
    return (
      <LinkButton
        key={keyOf(link)}
        between={keyOf(link)}
        state={link.state}
        faults={link.faults}
        cuts={cuts}
        middle={middle}
      />
    );
  });
}

function keyOf({ ends: [one, other] }: Link): string {
  return `${one.name} and ${other.name}`;
}

interface LinkButtonProps extends Pick<Link, "state"> {
  /** The ends in words, such as "az-1 and az-2". */
  readonly between: string;
  readonly faults: readonly DescribedFault[];
  /** The network partitions that together cut the link. */
  readonly cuts: readonly { readonly target: string; readonly from: string | undefined }[];
  readonly middle: Point;
}

/** Shows the button that cuts or heals a link. Its error appears below the diagram. */
export function LinkButton({ between, state, faults, cuts, middle: { x, y } }: LinkButtonProps) {
  const link = `link between ${between}`;
  const name = state === "up" ? `Cut the ${link}` : faults.length > 0 ? `Heal the ${link}` : `The ${link} is ${state}`;
  async function toggle(send: Send): Promise<void> {
    if (state === "up") for (const cut of cuts) await send("POST /api/faults", { kind: "cut", ...cut });
    else for (const { id } of faults) await send("POST /api/heal", { id });
  }
  return (
    <div style={{ "--x": `${x}px`, "--y": `${y}px` }}>
      <ActionButton
        what={name}
        send={toggle}
        class={`link-button link-${state}`}
        disabled={state !== "up" && faults.length === 0}
        aria-label={name}
        title={[name, ...faults.map(({ sentence }) => sentence)].join("\n")}
      >
        <Icon name={iconByState[state]} />
      </ActionButton>
    </div>
  );
}
