// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function LocatePage(_: PageProps) {
  return null;
}
