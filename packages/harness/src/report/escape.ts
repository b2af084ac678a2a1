// Escapes text for the XML and HTML of a drill's reports.

const names: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };

/** Escapes markup, and removes the control characters that XML cannot hold. */
export function escaped(text: string): string {
  return text.replaceAll(/[&<>"]/g, (character) => names[character] as string)
    .replaceAll(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, "");
}
