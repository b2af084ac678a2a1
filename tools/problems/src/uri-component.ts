// Encodes a user's text for a URL.

/** Unlike encodeURIComponent, it does not throw for a lone surrogate. */
export function uriComponentOf(text: string): string {
  return encodeURIComponent(text.toWellFormed());
}
