// Starts drills. Every button that does so sends the setting that the user has selected for a service, and stays
// pending until the page shows the drill.
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import type { RequestOf } from "../../src/api/routes.ts";
import type { Picture } from "../cluster/picture.ts";
import { ActionError, PendingButton } from "../components/action-button.tsx";
import { navigate } from "../navigation.ts";
import { linkTo } from "../route.ts";
import { useAction, type Action } from "../use-action.ts";

type DrillRequest = RequestOf<"POST /api/drills">;

/** What the controls of one page share. */
export interface Starter {
  readonly picture: Picture;
  /** The selected value of the service's setting, if it has one. */
  readonly value: string | undefined;
  /** The name of the selected scenario, or undefined for all. */
  readonly only: string | undefined;
  /** Selects a value or a scenario. The empty text restores the default. */
  readonly select: (name: "value" | "only", text: string) => void;
}

/** The selection is in the tab's storage, because the Cluster page and the Drills page show the same form. */
export function useStarter(picture: Picture): Starter {
  const [selected, setSelected] = useState(() => ({ value: stored("value"), only: stored("only") }));
  const { setting, scenarios } = picture.runner ?? {};
  return {
    picture,
    value: setting?.values.find((each) => each === selected.value) ?? setting?.value,
    only: scenarios?.find(({ name }) => name === selected.only)?.name,
    select(name, text) {
      setSelected((before) => ({ ...before, [name]: text }));
      stored(name, text);
    },
  };
}

/** Reads a selection, after writing it if `text` is given. A browser may deny the storage. */
function stored(name: string, text?: string): string | null {
  try {
    if (text !== undefined) sessionStorage.setItem(`azimuth-drill-${name}`, text);
    return sessionStorage.getItem(`azimuth-drill-${name}`);
  } catch {
    return null;
  }
}

export function useStart(what: string, { picture, value, select }: Starter): Action<[DrillRequest]> {
  const latest = useRef(picture);
  latest.current = picture;
  const [outdated, setOutdated] = useState<Picture>();
  const action = useAction(what, async (send, request: DrillRequest) => {
    await send("POST /api/drills", { ...request, value });
    setOutdated(latest.current);
    select("value", "");
    if (location.hash.startsWith(`${linkTo("drills")}/`)) navigate(linkTo("drills"));
    if (location.hash === linkTo("drills")) scrollTo(0, 0);
  });
  return { ...action, isPending: action.isPending || outdated === picture };
}

interface StartButtonProps {
  readonly starter: Starter;
  readonly what: string;
  readonly request: DrillRequest;
  readonly label?: string;
  readonly disabled?: boolean;
  readonly children: ComponentChildren;
}

export function StartButton({ starter, what, request, label, ...attributes }: StartButtonProps) {
  const action = useStart(what, starter);
  return (
    <>
      <PendingButton action={action} aria-label={label} onPress={() => void action.run(request)} {...attributes} />
      <ActionError action={action} />
    </>
  );
}
