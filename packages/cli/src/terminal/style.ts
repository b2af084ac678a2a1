// Colours text for a terminal, and removes control characters from text that others wrote.
import type { Environment } from "../context.ts";

const codes = { bold: 1, dim: 2, red: 31, yellow: 33, cyan: 36 } as const;

export type Style = keyof typeof codes;

/** Follows https://no-color.org: any non-empty NO_COLOR turns colour off. */
export function supportsColour(stream: { readonly isTTY?: boolean }, environment: Environment): boolean {
  return stream.isTTY === true && !environment["NO_COLOR"] && environment["TERM"] !== "dumb";
}

export function styled(text: string, style: Style | undefined, colour: boolean): string {
  return colour && style !== undefined ? `\u001b[${codes[style]}m${text}\u001b[0m` : text;
}

/** Replaces control characters, so that text from a client can neither forge a line nor control the terminal. */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}]/gu, "?");
}
