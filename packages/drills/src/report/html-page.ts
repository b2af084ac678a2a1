// The frame of a self-contained HTML report, for drills and for fault search.
import { escaped } from "./escape.ts";
import { reportStyle } from "./report-style.ts";

/** `title` is text, `body` is HTML, and `style` is added to the common style sheet. */
export function htmlPage({ title, style = "" }: { readonly title: string; readonly style?: string }, body: string) {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escaped(title)}</title>
<style>${reportStyle}${style}</style>
</head>
<body>
${body}
</body>
</html>
`;
}
