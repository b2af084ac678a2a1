// Polls the state of the cluster, from which the header and every page are drawn.
import { useMemo, useRef } from "preact/hooks";
import type { ResponseOf } from "../src/api/routes.ts";
import type { ApiError } from "./client.ts";
import { pictureOf, type Picture } from "./cluster/picture.ts";
import type { Route } from "./route.ts";
import { useQuery } from "./store.ts";

/** What the shell gives to each page. */
export interface PageProps {
  readonly route: Route;
  readonly picture: Picture;
}

export const pollMs = 1_000;

export function useCluster(): { readonly picture: Picture | undefined; readonly error: ApiError | undefined } {
  const { data: now, error } = useQuery("GET /api/now", undefined, { everyMs: pollMs });
  const before = useRef<ResponseOf<"GET /api/now">["status"] | undefined>(undefined);
  const picture = useMemo(() => {
    const next = now && pictureOf(now, before.current);
    before.current = now?.status;
    return next;
  }, [now]);
  return { picture, error };
}
