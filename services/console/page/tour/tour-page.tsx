// The page is being ported.
import type { PageProps } from "../cluster-state.ts";

export function TourPage(_: PageProps) {
  return null;
}

export function TourBanner(_: PageProps) {
  return null;
}
