// The routes of mystery incidents. Each responds with an IncidentView, except the downloads and the list.
//   GET  /api/incident;  GET /api/incident/debrief  the latest debrief as Markdown
//   GET  /api/incident/debriefs  { debriefs: ListedDebrief[] };  GET /api/incident/debriefs/ID, or ID.md as Markdown
//   POST /api/incident { name?, document?, seed? }  starts one;  POST /api/incident/end  responds when it is healed
//   POST /api/incident/declare, /api/incident/hint
//   POST /api/incident/answer, /api/incident/withdraw, /api/incident/mitigate  { name, where: [place] } of a Choice
import { failure, type HttpReply, type HttpRequest } from "@azimuth/operator/http.ts";
import { fieldOf, stringAt } from "@azimuth/operator/json-fields.ts";
import { nodeActionIn, type NodeActionBody } from "@azimuth/operator/node-actions.ts";
import { catchingErrors } from "../control/control-api.ts";
import { ControlError } from "../control/control-error.ts";
import { readMembers } from "../control/read-members.ts";
import { withoutKeys } from "../sharing/without-keys.ts";
import type { CauseName } from "./causes.ts";
import { debriefMarkdown, diagnosisText } from "./debrief.ts";
import { nextHint } from "./hints.ts";
import { errorOf } from "./incident-deps.ts";
import type { IncidentManager } from "./incident-manager.ts";
import type { Action, Diagnosis } from "./incident-record.ts";
import type { IncidentRun } from "./incident-run.ts";
import type { Choice, EndedView, RunningView } from "./incident-view.ts";
import type { MitigationName } from "./mitigations.ts";

type Route = (body: unknown) => HttpReply | Promise<HttpReply>;
type Routes = Readonly<Record<string, Route>>;

const limits = { answers: 4, reports: 100, mitigations: 100 } as const;
const plannedStopPath = "/api/planned-stop";
/** The routes that would add a fault, or remove the incident's table. */
const refusedPaths = [
  "drills",
  "tour/step",
  "faults",
  "kill",
  "stop",
  "pause",
  "cut",
  "reset",
  "snapshots/restore",
].map((name) => `/api/${name}`);

export function incidentReads(incidents: IncidentManager) {
  return {
    "/api/incident": () => ({ status: 200, body: incidents.view }),
    "/api/incident/debrief": () => {
      const { view } = incidents;
      if (!("debrief" in view)) return failure(404, "There is a debrief only after an incident has ended.");
      return markdownReply(view);
    },
    "/api/incident/debriefs": () => ({ status: 200, body: { debriefs: incidents.debriefs } }),
    "/api/incident/debriefs/*": (request: HttpRequest, file: string) => debriefReply(incidents, file, request),
  };
}

/** Serves one debrief. `file` is the id of its incident, with ".md" for Markdown. */
function debriefReply(incidents: IncidentManager, file: string, { isGuest }: HttpRequest): HttpReply {
  const id = file.replace(/\.md$/, "");
  const view = incidents.viewOf(id);
  if (!("debrief" in view)) return failure(404, incidents.explainMissing(id));
  if (!file.endsWith(".md")) return { status: 200, body: view };
  return markdownReply(isGuest === true ? withoutKeys(view) : view);
}

function markdownReply({ debrief }: EndedView): HttpReply {
  return { status: 200, body: debriefMarkdown(debrief), contentType: "text/markdown; charset=utf-8" };
}

/** Adds the actions of incidents to the console's others, and lets a running incident observe those. */
export function withIncidentActions(incidents: IncidentManager, others: Routes): Routes {
  const route = (serve: (body: unknown) => unknown): Route =>
    catchingErrors(async (body) => {
      await serve(body);
      return { status: 200, body: incidents.view };
    });
  const during = (serve: (run: IncidentRun, view: RunningView, body: unknown) => unknown): Route =>
    route((body) => {
      const { running, view } = incidents;
      if (running === undefined || view.state !== "running") throw new ControlError(409, "No incident is running.");
      const serving = serve(running, view, body);
      incidents.save();
      return serving;
    });
  return {
    ...Object.fromEntries(Object.entries(others).map(([path, serve]) => [path, observed(incidents, path, serve)])),
    "/api/incident": route((body) => incidents.start(body)),
    "/api/incident/end": route(() => incidents.end()),
    "/api/incident/declare": during(({ record }) => {
      requireRoom(record.declarations, "reports");
      record.declarations.push(incidents.now);
    }),
    "/api/incident/hint": during(({ record, plan }) => {
      const text = nextHint(record, plan.hints);
      if (text === undefined) throw new ControlError(409, "There is no further hint now.");
      record.hints.push({ at: incidents.now, text });
    }),
    "/api/incident/answer": during(({ record }, view, body) => {
      const answer = readDiagnosis(body, view);
      if (record.answers.some((other) => diagnosisText(other) === diagnosisText(answer))) return;
      requireRoom(record.answers, "answers");
      record.answers = [...record.answers, { ...answer, at: incidents.now }];
    }),
    "/api/incident/withdraw": during(({ record }, view, body) => {
      const text = diagnosisText(readDiagnosis(body, view));
      const withdrawn = record.answers.find((other) => diagnosisText(other) === text);
      record.answers = record.answers.filter((other) => other !== withdrawn);
      // The answer still shows when the problem was detected.
      if (withdrawn && record.declarations.length < limits.reports) record.declarations.push(withdrawn.at);
    }),
    "/api/incident/mitigate": during(async (run, view, body) => {
      const {
        name,
        where: [place = null],
      } = readChoice(body, view.mitigations);
      requireRoom(run.record.actions, "mitigations");
      const reply = await run.mitigate({ name: name as MitigationName, place });
      const error = errorOf(reply);
      if (error !== null) throw new ControlError(reply.status, error);
    }),
  };
}

/** A mitigation counts wherever it is requested, and healing ends the incident. */
function observed(incidents: IncidentManager, path: string, serve: Route): Route {
  return (body) => {
    const { running, isBusy } = incidents;
    if (!isBusy || (path === plannedStopPath && fieldOf(body, "dryRun") === true)) return serve(body);
    const action = mitigationIn(path, body);
    if (action !== undefined && running !== undefined && running.record.actions.length < limits.mitigations) {
      // The incident's own shift has a lease.
      return running.mitigate(action, action.name === "shift" ? undefined : async () => serve(body));
    }
    const isStop = path === plannedStopPath && stringAt(body, "action") === "stop";
    if (isStop || refusedPaths.includes(path)) return failure(409, "A mystery incident is in progress: end it first.");
    if (path === "/api/heal" && stringAt(body, "id") === null) void incidents.end("Healing ended the incident.");
    return serve(body);
  };
}

function mitigationIn(path: string, body: unknown): Pick<Action, "name" | "place"> | undefined {
  const place = stringAt(body, path === "/api/nodes" ? "name" : "target");
  if (place === null) return undefined;
  const member = { "/api/faults": "kind", [plannedStopPath]: "action" }[path];
  const verb = member === undefined ? path.slice("/api/".length) : stringAt(body, member);
  if (verb === "restart" || verb === "shift") return { name: verb, place };
  const isDrain = verb === "nodes" && nodeActionIn(body as NodeActionBody) === "drain";
  return isDrain ? { name: "drain", place } : undefined;
}

function readDiagnosis(body: unknown, view: RunningView): Diagnosis {
  const { name, where } = readChoice(body, view.causes);
  return { cause: name as CauseName, where };
}

function readChoice(body: unknown, choices: readonly Choice[]): { name: string; where: readonly string[] } {
  const { name, where: given = [] } = readMembers(body, ["name", "where"]);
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
