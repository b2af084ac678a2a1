// Feeds the console's record of operations (operation-log.ts) with those that are a single request, as from its page.
// A client itself reports an operation that takes several requests.
import { toHex } from "@azimuth/foundation/bytes.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Random } from "@azimuth/foundation/random.ts";
import { failure, type HttpReply } from "@azimuth/operator/http.ts";
import { endOfStop, refusalOfNodeAction } from "@azimuth/operator/operations/operation.ts";
import type { Handlers } from "../api/routes.ts";
import { catchingErrors } from "../control/control-error.ts";
import type { OperationLog } from "./operation-log.ts";

interface ReportDeps {
  readonly clock: Clock;
  readonly random: Random;
}

const idBytes = 8;

export function withOperationReports({ clock, random }: ReportDeps, log: OperationLog, handlers: Handlers): Handlers {
  const { "POST /api/nodes": changeNode, "POST /api/planned-stop": stop } = handlers;
  const newId = (): string => toHex(random.bytes(idBytes));
  return {
    ...handlers,
    async "POST /api/nodes"(request, http) {
      const reply = await changeNode(request, http);
      const refusal = refusalOfNodeAction(request.name, request.action, reply);
      if (refusal !== undefined) log.takeReport({ id: newId(), ...refusal }, clock.wallNow());
      return reply;
    },
    async "POST /api/planned-stop"(request, http) {
      const { action: change, target, holder, dryRun, force } = request;
      if (holder !== undefined || dryRun === true || force === true) return stop(request, http);
      const operation = { id: newId(), change, target };
      log.takeReport({ ...operation, state: "running" }, clock.wallNow());
      let last: HttpReply = failure(500, "The console had an internal error.");
      try {
        return (last = await catchingErrors(() => stop(request, http)));
      } finally {
        log.takeReport({ ...operation, ...endOfStop(last) }, clock.wallNow());
      }
    },
  };
}
