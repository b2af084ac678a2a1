// Runs a lesson (a scripted tutorial of the lab) to its end without a user, for the tests and the command line.
import type { Settings } from "../run/experiment.ts";
import { Session } from "./session.ts";

export async function playLesson(settings: Settings): Promise<Session> {
  const session = await Session.open({ settings, actions: [] });
  await session.goTo(Infinity, () => ["end", "diverged"].includes(session.recording.stops.at(-1)?.kind ?? ""));
  return session;
}
