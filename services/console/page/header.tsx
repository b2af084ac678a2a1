// The header of every page: the cluster's name and condition, and the links to the pages.
import type { ApiError } from "./client.ts";
import type { Picture } from "./cluster/picture.ts";
import type { PageName } from "./route.ts";
import { useTourLinks } from "./tour/tour-banner.tsx";

export const pageTitles: Readonly<Record<PageName, string>> = {
  tour: "Tour",
  incident: "Incident",
  experiments: "Experiments",
  drills: "Drills",
  overview: "Cluster",
  signals: "Signals",
  requests: "Requests",
  partitions: "Partitions",
  locate: "Ring",
  tables: "Tables",
  access: "Access",
};

const inspectionPages: readonly PageName[] = [
  "overview",
  "signals",
  "requests",
  "partitions",
  "locate",
  "tables",
  "access",
];

interface HeaderProps {
  readonly page: PageName;
  readonly picture: Picture | undefined;
  readonly error: ApiError | undefined;
}

export function Header({ page, picture, error }: HeaderProps) {
  const stale = picture === undefined ? "" : " The data below is stale.";
  // Without a status, the message only repeats that no response arrived.
  const reason = error?.status === undefined ? "" : ` ${error.message}`;
  const summary =
    error === undefined
      ? (picture?.summary ?? { text: "Connecting to the cluster…", severity: "" })
      : { text: `The console does not respond.${reason}${stale}`, severity: "bad" };
  const { isTourNew, ringLink } = useTourLinks(page);
  const link = (name: PageName) => (
    <a
      key={name}
      id={`to-${name}`}
      class={name === "tour" && isTourNew ? "is-new" : undefined}
      href={name === "locate" ? ringLink : `#${name}`}
      aria-current={name === page ? "page" : undefined}
    >
      {pageTitles[name]}
    </a>
  );
  return (
    <header>
      <h1>
        <img src="icon.svg" alt="" width={28} height={28} />
        Azimuth <span id="cluster">{picture?.cluster}</span>
      </h1>
      <p id="summary" class={`summary ${summary.severity}`} role="status">
        {summary.text}
      </p>
      <p id="endpoint" class="quiet">
        {picture?.endpoint ? `Endpoint ${picture.endpoint}` : ""}
      </p>
      <p id="guest-note" class="quiet for-guests">
        As a guest, you can watch, use the lab and answer an incident.
      </p>
      <nav aria-label="Pages">
        <div role="group" aria-labelledby="for-learning">
          <span id="for-learning">Learn</span>
          {link("tour")}
          <a href="lab/">Lab</a>
          {link("incident")}
        </div>
        <div id="experiment-links" role="group" aria-labelledby="for-experiments">
          <span id="for-experiments">Simulate</span>
          {link("experiments")}
        </div>
        <div id="drill-links" role="group" aria-labelledby="for-drills">
          <span id="for-drills">Test your code</span>
          {link("drills")}
        </div>
        <div class="inspection" role="group" aria-labelledby="for-inspection">
          <span id="for-inspection">Inspect</span>
          {inspectionPages.map(link)}
        </div>
      </nav>
    </header>
  );
}
