// Protects buttons that have no action of their own from double clicks.

/** Returns a handler that ignores the second click of a double click, which may be aimed at an earlier control. */
export function firstClick(press: () => unknown): (event: MouseEvent) => void {
  return (event) => void (event.detail <= 1 && press());
}
