// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function PartitionsPage(_: PageProps) {
  return null;
}
