// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function AccessPage(_: PageProps) {
  return null;
}
