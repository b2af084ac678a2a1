// Writes problems as lines of text, for a terminal and for JUnit.
import { listText, visible } from "@azimuth/foundation/text/words.ts";
import { painter } from "@azimuth/harness/report/terminal-colours.ts";
import { lineText, placeText } from "@azimuth/problems/problem.ts";
import type { DrillProblem, ListedProblem } from "../../rules/drill-problem.ts";

type Shown = DrillProblem & Partial<ListedProblem>;

export interface ProblemStyle {
  readonly colour: boolean;
  /** The width of the terminal. Without it no line is wrapped. */
  readonly columns?: number | undefined;
}

const [numberWidth, labelWidth] = [3, 7];
const routesShown = 3;
const widthMin = 40;

/** Returns, for example, "2 problems, and 1 accepted". */
export function problemsHeadline(problems: readonly Shown[]): string {
  const { length: accepted } = problems.filter(({ isAccepted }) => isAccepted);
  const open = problems.length - accepted;
  const text =
    open === 0 ? `No ${accepted > 0 ? "new " : ""}problems` : `${open} ${open === 1 ? "problem" : "problems"}`;
  return accepted === 0 ? text : `${text}, and ${accepted} accepted`;
}

/** Returns the sentences on where the problem was seen, and on how certain its cause is. */
export function occurrenceText({ scenarios = [], routes, summary, needsNoFault, doubt }: Shown): string {
  const [first, ...others] = scenarios;
  const more =
    others.length === 0 ? "" : ` and ${others.length} more ${others.length === 1 ? "scenario" : "scenarios"}`;
  const where = [
    routes.every((route) => summary.includes(route))
      ? []
      : `on ${routes.length > routesShown ? `${routes.length} routes` : listText(routes)}`,
    first === undefined ? [] : `in "${first.title}"${more}`,
  ]
    .flat()
    .join(", ");
  return [where && `It was seen ${where}.`, needsNoFault && "It needs no fault.", doubt].filter(Boolean).join(" ");
}

/** An accepted problem has only its first line. */
export function problemLines(problem: Shown, { colour, columns }: ProblemStyle): readonly string[] {
  const {
    number = "",
    title,
    effect,
    summary,
    fix,
    check,
    output,
    isAccepted,
    places: [place = {}, ...others],
  } = problem;
  const paint = painter(colour);
  const heading = `${String(number).padEnd(numberWidth)}${isAccepted ? "Accepted: " : ""}${visible(title)}`;
  const first = `${isAccepted ? heading : paint(heading, "bold")}   ${visible(placeText(place))}`.trimEnd();
  if (isAccepted) return [first];
  const stack = [...new Set(place.stack?.map(lineText))];
  const wrapped = (text: string): readonly string[] =>
    wrap(text, Math.max(widthMin, (columns ?? Infinity) - numberWidth - labelWidth - 1));
  const parts: readonly (readonly [label: string, lines: readonly string[]])[] = [
    [effect, wrapped(`${summary} ${occurrenceText(problem)}`)],
    ["Stack", stack.length < 2 ? [] : wrapped(stack.join(" < "))],
    ["From", wrapped(problem.callers?.map(lineText).join(", ") ?? "")],
    ["Also", wrapped(others.map(placeText).join("; "))],
    ["Output", output?.replaceAll("\t", "  ").split("\n") ?? []],
    ["Fix", wrapped(fix)],
    ["Check", check ? [check] : []],
  ];
  return [
    first,
    ...parts.flatMap(([label, lines]) =>
      lines.map(
        (line, position) =>
          `${" ".repeat(numberWidth)}${(position === 0 ? label : "").padEnd(labelWidth)}${visible(line)}`,
      ),
    ),
  ];
}

/** Code between backticks stays on one line, so that it can be copied. */
function wrap(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.match(/(?:`[^`]*`|\S)+/g) ?? []) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + word.length < width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}
