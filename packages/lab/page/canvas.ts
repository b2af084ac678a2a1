// Prepares a canvas for a frame: cleared, at the screen's resolution, with the style sheet's colours. Size and colours
// are cached, because reading them in every frame would force a layout.

interface Surface {
  readonly pen: CanvasRenderingContext2D;
  readonly width: number;
  readonly height: number;
  readonly em: number;
  /** Returns the colour that page.css gives an `i` element of that class. */
  readonly colour: (name: string) => string;
}

const colours = new Map<string, string>();
let surfaces = new WeakMap<HTMLCanvasElement, Surface>();
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => colours.clear());
addEventListener("resize", () => (surfaces = new WeakMap()));

export function surfaceOf(canvas: HTMLCanvasElement): Surface {
  const surface = surfaces.get(canvas) ?? measure(canvas);
  if (surface.width > 0) surfaces.set(canvas, surface);
  surface.pen.clearRect(0, 0, surface.width, surface.height);
  return surface;
}

function measure(canvas: HTMLCanvasElement): Surface {
  canvas.width = canvas.clientWidth * devicePixelRatio;
  canvas.height = canvas.clientHeight * devicePixelRatio;
  const { fontSize, fontFamily } = getComputedStyle(canvas);
  const em = Number.parseFloat(fontSize) * devicePixelRatio;
  const pen = canvas.getContext("2d") as CanvasRenderingContext2D;
  pen.font = `600 ${0.9 * em}px ${fontFamily}`;
  return { pen, width: canvas.width, height: canvas.height, em, colour };
}

function colour(name: string): string {
  if (!colours.has(name)) {
    const sample = document.body.appendChild(Object.assign(document.createElement("i"), { className: name }));
    colours.set(name, getComputedStyle(sample).backgroundColor);
    sample.remove();
  }
  return colours.get(name) as string;
}
