// The URL's fragment holds the page and what is open on it, so that a link can be shared and Back works:
// #PAGE/NAME?PARAMETERS, for example #tables/Orders.

const pageNames = [
  "overview",
  "signals",
  "requests",
  "partitions",
  "locate",
  "tables",
  "drills",
  "experiments",
  "access",
  "tour",
  "incident",
] as const;

export type PageName = (typeof pageNames)[number];

export interface Route {
  readonly page: PageName;
  /** What is open on the page, or empty. */
  readonly name: string;
  readonly parameters: Readonly<Record<string, string>>;
}

/** Parses a fragment. An unknown page is the overview. */
export function parseRoute(fragment: string): Route {
  const [, first, name = "", query = ""] = /^#?([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s.exec(fragment) ?? [];
  const page = pageNames.find((known) => known === first) ?? "overview";
  return { page, name: decoded(name), parameters: Object.fromEntries(new URLSearchParams(query)) };
}

/** Returns the fragment of a route. Empty parameters are left out. */
export function linkTo(
  page: PageName,
  name = "",
  parameters: Readonly<Record<string, string | number | undefined>> = {},
): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== "");
  const query = String(new URLSearchParams(given.map(([key, value]) => [key, String(value)])));
  return `#${page}${name === "" ? "" : `/${encodeURIComponent(name)}`}${query === "" ? "" : `?${query}`}`;
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
