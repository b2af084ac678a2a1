// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function RequestsPage(_: PageProps) {
  return null;
}
