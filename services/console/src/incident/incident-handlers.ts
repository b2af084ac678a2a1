// Serves the routes of mystery incidents (api/incident-routes.ts), and lets a running incident observe other routes.
import { failure, ok, relayed, type HttpReply, type HttpRequest, type Reply } from "@azimuth/operator/http.ts";
import type { Handler, Handlers } from "../api/routes.ts";
import { catchingErrors, ControlError } from "../control/control-error.ts";
import { guestDebrief } from "../sharing/guest-incident.ts";
import type { CauseName } from "./causes.ts";
import { debriefMarkdown, diagnosisText } from "./debrief.ts";
import { nextHint } from "./hints.ts";
import { errorOf } from "./incident-deps.ts";
import type { IncidentManager } from "./incident-manager.ts";
import type { Diagnosis } from "./incident-record.ts";
import type { IncidentRun } from "./incident-run.ts";
import type { Choice, EndedView, RunningView } from "./incident-view.ts";
import type { MitigationName } from "./mitigations.ts";

interface GivenChoice {
  readonly name: unknown;
  readonly where?: unknown;
}

const limits = { answers: 4, reports: 100, mitigations: 100 } as const;
const inProgress = failure(409, "A mystery incident is in progress: end it first.");

export function incidentHandlers(incidents: IncidentManager) {
  const during =
    <Request>(serve: (run: IncidentRun, view: RunningView, request: Request) => unknown) =>
    async (request: Request) => {
      const { running, view } = incidents;
      if (running === undefined || view.state !== "running") return failure(409, "No incident is running.");
      const serving = serve(running, view, request);
      incidents.save();
      await serving;
      return ok(incidents.view);
    };
  return {
    "GET /api/incident": () => ok(incidents.view),
    "GET /api/incident/debrief": () => {
      const { view } = incidents;
      if (!("debrief" in view)) return failure(404, "There is a debrief only after an incident has ended.");
      return markdownReply(view);
    },
    "GET /api/incident/debriefs": () => ok({ debriefs: incidents.debriefs }),
    "GET /api/incident/debriefs/*": (file, http) => debriefReply(incidents, file, http),
    "POST /api/incident": (request) => incidents.start(request).then(() => ok(incidents.view)),
    "POST /api/incident/end": () => incidents.end().then(() => ok(incidents.view)),
    "POST /api/incident/declare": during(({ record }) => {
      requireRoom(record.declarations, "reports");
      record.declarations.push(incidents.now);
    }),
    "POST /api/incident/hint": during(({ record, plan }) => {
      const text = nextHint(record, plan.hints);
      if (text === undefined) throw new ControlError(409, "There is no further hint now.");
      record.hints.push({ at: incidents.now, text });
    }),
    "POST /api/incident/answer": during(({ record }, view, body: GivenChoice) => {
      const answer = readDiagnosis(body, view);
      if (record.answers.some((other) => diagnosisText(other) === diagnosisText(answer))) return;
      requireRoom(record.answers, "answers");
      record.answers = [...record.answers, { ...answer, at: incidents.now }];
    }),
    "POST /api/incident/withdraw": during(({ record }, view, body: GivenChoice) => {
      const text = diagnosisText(readDiagnosis(body, view));
      const withdrawn = record.answers.find((other) => diagnosisText(other) === text);
      record.answers = record.answers.filter((other) => other !== withdrawn);
      // The answer still shows when the problem was detected.
      if (withdrawn && record.declarations.length < limits.reports) record.declarations.push(withdrawn.at);
    }),
    "POST /api/incident/mitigate": during(async (run, view, body: GivenChoice) => {
      const {
        name,
        where: [place = null],
      } = readChoice(body, view.mitigations);
      requireRoom(run.record.actions, "mitigations");
      const reply = await run.mitigate({ name: name as MitigationName, place });
      const error = errorOf(reply);
      if (error !== null) throw new ControlError(reply.status, error);
    }),
  } satisfies Partial<Handlers>;
}

/** Serves one debrief. `file` is the id of its incident, with ".md" for Markdown. */
function debriefReply(incidents: IncidentManager, file: string, { isGuest }: HttpRequest): Reply<EndedView | string> {
  const id = file.replace(/\.md$/, "");
  const view = incidents.viewOf(id);
  if (!("debrief" in view)) return failure(404, incidents.explainMissing(id));
  if (!file.endsWith(".md")) return ok(view);
  return markdownReply(isGuest === true ? guestDebrief(view) : view);
}

function markdownReply({ debrief }: EndedView): HttpReply<string> {
  return { status: 200, body: debriefMarkdown(debrief), contentType: "text/markdown; charset=utf-8" };
}

/**
 * Applies the rules of an incident in progress: a mitigation counts wherever it is requested, healing ends the
 * incident, and nothing may add a fault or remove the incident's table.
 */
export function withIncidentRules(incidents: IncidentManager, handlers: Handlers): Handlers {
  const refused =
    <Request, Body>(serve: Handler<Request, Body>): Handler<Request, Body> =>
    (request, http) =>
      incidents.isBusy ? inProgress : serve(request, http);
  const mitigate = <Body>(name: MitigationName, place: string, serve: () => Reply<Body> | Promise<Reply<Body>>) => {
    const { running } = incidents;
    if (running === undefined || running.record.actions.length >= limits.mitigations) return undefined;
    // The incident's own shift has a lease.
    return running
      .mitigate({ name, place }, name === "shift" ? undefined : () => catchingErrors(serve))
      .then(relayed<Body>);
  };
  return {
    ...handlers,
    "POST /api/drills": refused(handlers["POST /api/drills"]),
    "POST /api/tour/step": refused(handlers["POST /api/tour/step"]),
    "POST /api/kill": refused(handlers["POST /api/kill"]),
    "POST /api/stop": refused(handlers["POST /api/stop"]),
    "POST /api/pause": refused(handlers["POST /api/pause"]),
    "POST /api/cut": refused(handlers["POST /api/cut"]),
    "POST /api/reset": refused(handlers["POST /api/reset"]),
    "POST /api/snapshots/restore": refused(handlers["POST /api/snapshots/restore"]),
    "POST /api/faults"(fault, http) {
      const serve = () => handlers["POST /api/faults"](fault, http);
      if (!incidents.isBusy) return serve();
      const { kind, target } = fault;
      const isMitigation = (kind === "restart" || kind === "shift") && target !== undefined;
      return (isMitigation ? mitigate(kind, target, serve) : undefined) ?? inProgress;
    },
    "POST /api/restart"(request, http) {
      const serve = () => handlers["POST /api/restart"](request, http);
      return mitigate("restart", request.target, serve) ?? serve();
    },
    "POST /api/planned-stop"(request, http) {
      const serve = () => handlers["POST /api/planned-stop"](request, http);
      if (!incidents.isBusy || request.dryRun === true) return serve();
      return request.action === "stop" ? inProgress : (mitigate("restart", request.target, serve) ?? serve());
    },
    "POST /api/nodes"(request, http) {
      const serve = () => handlers["POST /api/nodes"](request, http);
      return (request.action === "drain" ? mitigate("drain", request.name, serve) : undefined) ?? serve();
    },
    "POST /api/heal"(request, http) {
      if (incidents.isBusy && request.id === undefined) void incidents.end("Healing ended the incident.");
      return handlers["POST /api/heal"](request, http);
    },
  };
}

function readDiagnosis(body: GivenChoice, view: RunningView): Diagnosis {
  const { name, where } = readChoice(body, view.causes);
  return { cause: name as CauseName, where };
}

function readChoice(
  { name, where: given = [] }: GivenChoice,
  choices: readonly Choice[],
): { name: string; where: readonly string[] } {
  const choice = choices.find((each) => each.name === name);
  if (choice === undefined) {
    throw new ControlError(400, `"name" must be one of ${choices.map((each) => each.name).join(", ")}.`);
  }
  const { label, placeCount, places } = choice;
  const listed: readonly unknown[] = [given].flat();
  const where = places.filter((place) => listed.includes(place));
  if (where.length === placeCount && listed.length === placeCount) return { name: choice.name, where };
  if (placeCount === 0) throw new ControlError(400, `"${label}" takes no place.`);
  const count = placeCount === 1 ? "one" : "two different ones";
  throw new ControlError(400, `"${label}" needs ${count} of the places ${places.join(", ")}.`);
}

function requireRoom(list: readonly unknown[], what: keyof typeof limits): void {
  if (list.length >= limits[what]) throw new ControlError(409, `An incident takes ${limits[what]} ${what} at most.`);
}
