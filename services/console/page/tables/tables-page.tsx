// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function TablesPage(_: PageProps) {
  return null;
}
