// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function DrillsPage(_: PageProps) {
  return null;
}
