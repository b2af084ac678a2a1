// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function ExperimentsPage(_: PageProps) {
  return null;
}
