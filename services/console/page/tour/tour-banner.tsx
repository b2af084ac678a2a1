// What the other pages show of the tour: the banner that offers it or leads back to it, and its marks in the header.
// The banner also polls a tour in progress, which tells the console that it is not abandoned.
import { useLayoutEffect, useState } from "preact/hooks";
import { isGuest } from "../client.ts";
import { pollMs, type PageProps } from "../cluster-state.ts";
import { ActionButton } from "../components/action-button.tsx";
import { navigate } from "../navigation.ts";
import { linkTo, type PageName } from "../route.ts";
import { useQuery } from "../store.ts";
import "./tour.css";

const visitedKey = "azimuth-tour-visited";

export function TourBanner({ route: { page }, picture }: PageProps) {
  const { data: tour } = useQuery("GET /api/tour", undefined);
  const isActive = tour !== undefined && tour.state !== "idle";
  useQuery("GET /api/tour", undefined, { everyMs: pollMs, isEnabled: isActive });
  if (page === "tour" || tour === undefined) return null;
  if (isActive) {
    return (
      <p id="tour-banner" class="card">
        A tour is in progress. <a href="#tour">Return to the tour</a>
      </p>
    );
  }
  const { tableNames, hasService, isImpaired, isMystery } = picture;
  if (page !== "overview" || tableNames.length > 0 || hasService || isImpaired || isMystery) return null;
  return (
    <p id="tour-banner" class="card">
      New here? Follow a write through this cluster, and watch it survive the loss of a zone.{" "}
      <ActionButton
        class="solid"
        what="Tour"
        send={(send) => send("POST /api/tour/step", { step: 0 }).then(() => navigate(linkTo("tour")))}
      >
        Take the tour
      </ActionButton>
    </p>
  );
}

/** Returns whether this browser has never shown the tour, and the link to the Ring page with the key of a tour. */
export function useTourLinks(page: PageName): { readonly isTourNew: boolean; readonly ringLink: string } {
  const { data: tour } = useQuery("GET /api/tour", undefined, { isEnabled: !isGuest() });
  const [isTourNew, setNew] = useState(false);
  useLayoutEffect(() => setNew(!noteVisit(page === "tour")), [page]);
  const location = tour?.state === "idle" ? undefined : tour?.results[0]?.location;
  return { isTourNew, ringLink: linkTo("locate", location?.table, { key: location?.key ?? undefined }) };
}

/** Returns whether this browser has ever shown the tour. A browser that refuses storage counts as one that has. */
function noteVisit(isShown: boolean): boolean {
  try {
    if (isShown) localStorage.setItem(visitedKey, "yes");
    return localStorage.getItem(visitedKey) !== null;
  } catch {
    return true;
  }
}
