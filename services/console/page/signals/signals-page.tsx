// The Signals page.
import type { PageProps } from "../cluster-state.ts";
import { Signals } from "./signals.tsx";

export function SignalsPage({ picture }: PageProps) {
  return <Signals id="signals-page" incident={picture.incident} />;
}
