// The geometry of the cluster diagrams that the console and the lab draw: links between boxes, and arcs of the ring.

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** An SVG path, and its middle, where a mark can stand. */
export interface LinkShape {
  readonly path: string;
  readonly middle: Point;
}

/** Returns a link that leaves and arrives along one axis. */
export function linkBetween(from: Point, to: Point, axis: "x" | "y"): LinkShape {
  const middle = { x: (from.x + to.x) / 2, y: (from.y + to.y) / 2 };
  const bends = [from, to].map((end) => pointText({ ...end, [axis]: middle[axis] }));
  return { path: `M${pointText(from)}C${bends.join(" ")} ${pointText(to)}`, middle };
}

/** Returns a link that goes around the boxes between its ends: down by `depth`, across, and up again. */
export function linkAround(from: Point, to: Point, depth: number): LinkShape {
  const y = Math.max(from.y, to.y) + depth;
  const bend = Math.sign(to.x - from.x) * depth;
  const path =
    `M${pointText(from)}Q${pointText({ x: from.x, y })} ${pointText({ x: from.x + bend, y })}` +
    `L${pointText({ x: to.x - bend, y })}Q${pointText({ x: to.x, y })} ${pointText(to)}`;
  return { path, middle: { x: (from.x + to.x) / 2, y } };
}

/** Returns an arc around the origin as an SVG path. Its ends are fractions of a turn, clockwise from the top. */
export function arcPath({ radius, from, to }: { radius: number; from: number; to: number }): string {
  const at = (turn: number) => pointText(pointAt(turn, radius));
  return `M${at(from)}A${radius} ${radius} 0 ${to - from > 0.5 ? 1 : 0} 1 ${at(to)}`;
}

/** Returns the point at a fraction of a turn around the origin. */
export function pointAt(turn: number, radius: number): Point {
  return { x: radius * Math.sin(turn * 2 * Math.PI), y: -radius * Math.cos(turn * 2 * Math.PI) };
}

export function pointText({ x, y }: Point): string {
  return `${Math.round(x * 10) / 10} ${Math.round(y * 10) / 10}`;
}
