// Measures the boxes of a diagram, which the style sheet lays out, and routes lines between them.
import type { RefObject } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { linkBetween, type LinkShape, type Point } from "../geometry.ts";

/** The edges of an element, in pixels from the corner of its diagram. */
export interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** The row of zones or regions. `room` is the height of the free space below it. */
export interface Row {
  readonly boxes: readonly Box[];
  readonly room: number;
}

/** Measures an element after each render and each change of its size. The result is undefined in the first render. */
export function useMeasured<Measured>(
  element: RefObject<HTMLElement | null>,
  measure: (element: HTMLElement) => Measured,
): Measured | undefined {
  const [measured, setMeasured] = useState<Measured>();
  useLayoutEffect(() => {
    const update = () => {
      const next = measure(element.current!);
      if (JSON.stringify(next) !== JSON.stringify(measured)) setMeasured(next);
    };
    const observer = new ResizeObserver(update);
    observer.observe(element.current!);
    update();
    return () => observer.disconnect();
  });
  return measured;
}

/** Returns an element's width in the units of a chart, whose font size is 16. */
export function widthOf({ clientWidth }: HTMLElement): number {
  return Math.round((16 * clientWidth) / Number.parseFloat(getComputedStyle(document.documentElement).fontSize));
}

export function rowIn(diagram: Element): Row {
  const row = diagram.querySelector(".zones")!;
  return {
    boxes: [...row.children].map((box) => boxIn(diagram, box)),
    room: Number.parseFloat(getComputedStyle(row).marginBottom),
  };
}

export function boxIn(diagram: Element, box: Element): Box {
  const origin = diagram.getBoundingClientRect();
  const { left, top, width, height } = box.getBoundingClientRect();
  const [x, y] = [left - origin.left, top - origin.top];
  return { left: x, right: x + width, top: y, bottom: y + height };
}

/** Links the bottom of a box, at a fraction of its width, to the top of another. `isUpward` reverses the path. */
export function fromRouters(from: Box, to: Box, fraction: number, isUpward = false): LinkShape {
  const start = { x: from.left + (from.right - from.left) * fraction, y: from.bottom };
  const end = { x: (to.left + to.right) / 2, y: to.top };
  return isUpward ? linkBetween(end, start, "y") : linkBetween(start, end, "y");
}

export function sideBySide(left: Box, right: Box): LinkShape {
  const y = (Math.max(left.top, right.top) + Math.min(left.bottom, right.bottom)) / 2;
  return linkBetween({ x: left.right, y }, { x: right.left, y }, "x");
}

export function bottomOf({ left, right, bottom }: Box): Point {
  return { x: (left + right) / 2, y: bottom };
}
