// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function SignalsPage(_: PageProps) {
  return null;
}
