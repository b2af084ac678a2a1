// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function IncidentPage(_: PageProps) {
  return null;
}
