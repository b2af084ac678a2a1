// The routes that feed the console's record of operations (operation-log.ts). A client reports an operation that takes
// several requests. The console itself reports one that is a single request, as from its page.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { failure, type HttpReply } from "@azimuth/operator/http.ts";
import { fieldOf, stringAt } from "@azimuth/operator/json-fields.ts";
import { nodeActionIn } from "@azimuth/operator/node-actions.ts";
import { endOfStop, parseOperationReport, refusalOfNodeAction } from "@azimuth/operator/operations/operation.ts";
import type { OperationLog } from "./operation-log.ts";

type Actions = Readonly<Record<string, (body: unknown) => HttpReply | Promise<HttpReply>>>;

interface RouteDeps {
  readonly clock: Clock;
  readonly random: Random;
}

const idBytes = 8;

export function withOperationReports({ clock, random }: RouteDeps, log: OperationLog, actions: Actions): Actions {
  const { "/api/nodes": changeNode, "/api/planned-stop": stop } = actions;
  const newId = (): string => toHex(random.bytes(idBytes));
  return {
    ...actions,
    "/api/operations"(body) {
      const report = parseOperationReport(body);
      if (report === undefined) return failure(400, 'The body needs the "id", "change" and "state" of an operation.');
      log.takeReport(report, clock.wallNow());
      return { status: 200, body: {} };
    },
    async "/api/nodes"(body) {
      const reply = await changeNode!(body);
      const refusal = refusalOfNodeAction(stringAt(body, "name") ?? "", nodeActionIn(body ?? {}), reply);
      if (refusal !== undefined) log.takeReport({ id: newId(), ...refusal }, clock.wallNow());
      return reply;
    },
    async "/api/planned-stop"(body) {
      const [change, target] = [stringAt(body, "action"), stringAt(body, "target")];
      const isReported = stringAt(body, "holder") === null && !fieldOf(body, "dryRun") && !fieldOf(body, "force");
      if (!isReported || (change !== "stop" && change !== "restart") || target === null) return stop!(body);
      const operation = { id: newId(), change, target } as const;
      log.takeReport({ ...operation, state: "running" }, clock.wallNow());
      let reply = failure(400, "The request is invalid.");
      try {
        return (reply = await stop!(body));
      } finally {
        log.takeReport({ ...operation, ...endOfStop(reply) }, clock.wallNow());
      }
    },
  };
}
