// Follows and changes the fragment of the URL, whose format is in route.ts.
import { useLayoutEffect, useState } from "preact/hooks";
import { parseRoute, type Route } from "./route.ts";

/** Returns the route of the current URL. It is a new object after each change of the fragment. */
export function useRoute(): Route {
  const [route, setRoute] = useState(() => parseRoute(location.hash));
  useLayoutEffect(() => {
    const follow = () => setRoute(parseRoute(location.hash));
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return route;
}

/** Goes to a fragment. With `isReplacing`, Back skips the present one. */
export function navigate(fragment: string, { isReplacing = false } = {}): void {
  if (isReplacing) location.replace(fragment);
  else location.hash = fragment;
}
