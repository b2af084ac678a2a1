// Runs a Compose service without a drill: it balances its instances, sends its traffic, applies the cluster's faults to
// it, and reports to the console what users see. It verifies nothing and keeps only the last seconds.
import { FollowedFaults } from "@azimuth/drills/run/service/followed-faults.ts";
import { liveReportOf, secondsReported } from "@azimuth/drills/run/service/live-report.ts";
import type { Drill } from "@azimuth/drills/spec/drill.ts";
import type { FaultSpec } from "@azimuth/faults/fault.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { sleep, type Ending } from "@azimuth/harness/sleep.ts";
import { listedFaults } from "@azimuth/operator/agents/listed-faults.ts";
import type { FetchResult } from "@azimuth/operator/http.ts";
import type { OpenDeployment } from "@azimuth/zonal-service/deployment.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import { placePrograms } from "@azimuth/zonal-service/programs.ts";
import { isGenerated, mapRequests, type GeneratedTraffic, type ServiceSpec } from "@azimuth/zonal-service/spec.ts";
import type { Exchange } from "@azimuth/zonal-service/traffic/exchange.ts";
import { Generator } from "@azimuth/zonal-service/traffic/generator.ts";
import { OperationRecorder } from "@azimuth/zonal-service/traffic/operations.ts";
import { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";

export interface StandingDeps {
  readonly clock: Clock;
  readonly seed: number;
  readonly open: OpenDeployment;
  /** Sends POST /api/service. */
  callConsole(body: object): Promise<FetchResult>;
  report(message: string): void;
  onReady(url: string): void;
  /** Ends the run. */
  readonly ending: Ending;
}

const reportEveryMs = 1_000;
/** The requests per second if the user gave no rate. They suffice to show a fault in the console. */
const standingRate = 10;
const region = "us-east-1";
/** Nobody has said which statuses the user's own requests expect, so only a 5xx is a failure. */
const usualStatuses = Array.from({ length: 300 }, (_, offset) => 200 + offset);

/** Resolves at `ending`, or when a drill has taken the containers. Throws a ServiceError if the start fails. */
export async function runStandingService(
  deps: StandingDeps,
  { service, traffic }: Pick<Drill, "traffic"> & { readonly service: ServiceSpec },
): Promise<void> {
  const { clock, seed, report, ending } = deps;
  const evidence = new ServiceEvidence(clock);
  const placements = placePrograms(service, [region], region);
  const recorder = new OperationRecorder(new Secrets({ earlierCapacity: 0 }));
  const record = (exchange: Exchange): void =>
    evidence.addRequest(recorder.record(exchange, { name: "", arrival: 0, attempt: 1, statuses: usualStatuses }));
  const deployment = await deps.open({
    service: { ...service, balancer: { ...service.balancer, port: 0 } },
    placements,
    evidence,
    report,
    onRequest: () => record,
    onLost(refusal) {
      // The next claim fails with the refusal, which is reported then.
      if (refusal === undefined) report("A drill has taken over.");
      ending.end();
    },
  });
  const generator =
    traffic === undefined || !isGenerated(traffic)
      ? undefined
      : new Generator(
          {
            ...deployment,
            clock,
            evidence,
            secrets: new Secrets({ earlierCapacity: 0 }),
            isSticky: service.balancer.sticky,
          },
          standingTraffic(traffic),
          seed,
        );
  let followed: FollowedFaults | undefined;
  const reporting = (async () => {
    for (; !ending.isOver; await sleep(clock, reportEveryMs, ending)) {
      const reply = await deps.callConsole({
        ...liveReportOf(evidence, placements, followed === undefined),
        wantsFaults: true,
      });
      if (reply.kind === "reply" && reply.status === 200) followed?.follow(faultsIn(reply.body));
      evidence.forget(evidence.now() - (secondsReported + 1) * 1_000);
    }
  })();
  try {
    await deployment.start(ending);
    if (ending.isOver) return;
    await generator?.prepare();
    generator?.start();
    followed = new FollowedFaults(deployment, placements);
    deps.onReady(deployment.url);
    report(`${service.compose} is ready in ${service.zones?.length ?? 3} zones.`);
    await ending.over;
  } finally {
    ending.end();
    await Promise.all([generator?.stop(), reporting]);
    await deployment.close();
  }
}

function standingTraffic(traffic: GeneratedTraffic): GeneratedTraffic {
  const rate = traffic.isRateDefault ? standingRate : traffic.rate;
  return mapRequests({ ...traffic, rate }, (request) => ({ ...request, verify: undefined }));
}

function faultsIn(body: unknown): readonly FaultSpec[] {
  return listedFaults(body).map(({ fault, since, until }) => ({
    ...fault,
    ...(until !== null && { forMs: until - since }),
  }));
}
