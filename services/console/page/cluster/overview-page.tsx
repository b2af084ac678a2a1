// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function OverviewPage(_: PageProps) {
  return null;
}
