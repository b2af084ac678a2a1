// Finds failures that mislead their users. A 4xx says that the request itself is at fault, so no client repeats it
// and no alarm counts it, and a 200 without its usual value says that all is well. Such a response is wrong if its
// route never gave it without a fault, and nearly each one followed a bad call or a read that could be stale. It is
// also wrong if the route gives it far more often after those than otherwise.
import type { UserRequest } from "@azimuth/zonal-service/evidence.ts";
import { temporaryStatuses } from "../../evidence/samples/sample.ts";
import { explainedCountMin, explainedShareMin, steadyCountMin } from "../../spec/thresholds.ts";
import { afterText, commonest, isAccepted, type CheckContext, type Symptom } from "./check-context.ts";
import { concentrationTestOf, placed, runsOf, runsUnderFaults } from "./runs.ts";

export function checkRefusals(context: CheckContext): readonly Symptom[] {
  const { began, faultsBegan } = context.times;
  // A repeated write may rightly be told that it has been seen before.
  const requests = context.requests.filter((each) => each.began >= began && (each.attempt === 1 || each.isRead));
  return [...Map.groupBy(requests, ({ name }) => name)].flatMap(([route, own]) => {
    const steady = own.filter(({ ended, failure }) => ended < faultsBegan && failure === null);
    if (steady.length < steadyCountMin) return [];
    const usual = new Set(
      own.filter((each) => each.ended < faultsBegan && isMisleading(each)).map(({ status }) => status),
    );
    const samples = placed(
      own.map((request) => ({ request })),
      ({ request }) => request.instance,
    );
    const suspects = samples.filter(({ request }) => isMisleading(request));
    const concentrationOf = concentrationTestOf(samples, ({ request }) => causeOf(context, request) !== undefined);
    return [...Map.groupBy(suspects, ({ request }) => request.status)].flatMap(([status, same]) => {
      const runs = runsUnderFaults(runsOf(same), ({ request }) => context.impairments.isCalm(request));
      const members = runs.flatMap((run) => run.members.map(({ request }) => request));
      const compared = { normal: steady.at(-1) as UserRequest, of: own.length };
      let finding = usual.has(status) ? undefined : judge(context, members, compared, "in the steady state none did");
      if (finding?.level !== "error") {
        const { result, exposed } = concentrationOf(runsOf(same).map(({ first }) => first));
        const explained = exposed.map(({ request }) => request);
        if (result === "certain") finding = judge(context, explained, compared, "otherwise far fewer did");
      }
      return finding === undefined || isAccepted(context, { ...finding, route, path: "(status)" }) ? [] : [finding];
    });
  });
}

function isMisleading({ failure, status }: UserRequest): boolean {
  return failure === "missing value"
    ? status < 300
    : failure === "status" && status >= 400 && status < 500 && !temporaryStatuses.includes(status);
}

function causeOf({ impairments }: CheckContext, request: UserRequest): string | undefined {
  return impairments.badCallIn(request.instance, request, request.isRead) ?? impairments.badSourceIn(request);
}

function judge(
  context: CheckContext,
  members: readonly UserRequest[],
  { normal, of }: { normal: UserRequest; of: number },
  contrast: string,
): Symptom | undefined {
  const causes = members.map((request) => causeOf(context, request));
  const explained = causes.filter((cause) => cause !== undefined);
  if (explained.length < Math.max(1, explainedShareMin * members.length)) return undefined;
  const cause = commonest(explained);
  const example = members[causes.indexOf(cause)] as UserRequest;
  const isRefusal = example.failure === "status";
  const got = isRefusal ? `${example.status}, which blames the request,` : `${example.status}, but ${example.body},`;
  return {
    type: "wrong",
    level: explained.length < explainedCountMin ? "warning" : "error",
    route: normal.name,
    table: null,
    attributes: ["(status)"],
    count: members.length,
    of,
    message: `${members.length} of ${of} ${normal.name} got ${got} ${afterText(causes)}; ${contrast}.`,
    normal: { attempts: [normal] },
    examples: members.filter((_, position) => causes[position] === cause).map((request) => ({ attempts: [request] })),
  };
}
