// Keeps a service running from one drill to the next. Each drill opens and closes it as if it were its own, and gets
// only what was recorded in its time. The users keep their saved values, so they log in once.
import type { Clock } from "@azimuth/foundation/clock.ts";
import type { Deployment, DeploymentRequest, OpenDeployment } from "@azimuth/zonal-service/deployment.ts";
import { ServiceEvidence } from "@azimuth/zonal-service/evidence.ts";
import { ServiceError } from "@azimuth/zonal-service/spec.ts";
import type { Login } from "@azimuth/zonal-service/traffic/login.ts";
import { Secrets } from "@azimuth/zonal-service/traffic/secrets.ts";
import { RateChoice } from "./rate-choice.ts";

interface KeptDeps {
  readonly clock: Clock;
  readonly secrets?: Secrets | undefined;
  readonly openDeployment?: OpenDeployment | undefined;
}

export class KeptService {
  readonly #deps: KeptDeps;
  readonly secrets: Secrets;
  readonly rateChoice = new RateChoice();
  /** The latency at which its last warm-up has settled. */
  usualLatencyMs: number | undefined;
  evidence: ServiceEvidence;
  /** The values that each user has from `traffic.before`. */
  logins: readonly Login[] | undefined;
  #deployment: Deployment | undefined;
  #request: DeploymentRequest | undefined;
  #hasStarted = false;
  /** It outlasts `stop`, because a service that starts anew would connect to the same outside host again. */
  #refusal: string | undefined;

  constructor(deps: KeptDeps) {
    this.#deps = deps;
    this.secrets = deps.secrets ?? new Secrets();
    this.evidence = new ServiceEvidence(deps.clock);
  }

  get isRunning(): boolean {
    return this.#hasStarted;
  }

  /** The request's evidence must be `evidence`. */
  readonly open: OpenDeployment = async (request) => {
    this.#request = request;
    this.evidence.beginAnew();
    const deployment = (this.#deployment ??= await (this.#deps.openDeployment as OpenDeployment)({
      // Containers outlive a run, and an earlier outage may have used up the retry quota of their SDKs.
      ...request,
      isRestart: true,
      report: (message) => this.#request?.report(message),
      onRequest: (headers) => this.#request?.onRequest(headers) ?? (() => {}),
      currentInterception: () => this.#request?.currentInterception?.(),
      onLost: (refusal) => {
        this.#refusal = refusal;
        this.#request?.onLost?.(refusal);
      },
    }));
    const before = this.#hasStarted ? deployment.instances() : [];
    return {
      ...deployment,
      start: async (ending) => {
        if (this.#refusal !== undefined) throw new ServiceError(this.#refusal);
        if (!this.#hasStarted) await deployment.start(ending);
        this.#hasStarted = true;
      },
      close: async () => {
        this.#request = undefined;
        return deployment.instances().map((instance, position) => {
          const { starts = 1, crashes = 0 } = before[position] ?? {};
          return { ...instance, starts: instance.starts - starts + 1, crashes: instance.crashes - crashes };
        });
      },
    };
  };

  /** The next drill starts the service anew. */
  async stop(): Promise<void> {
    await this.#deployment?.close();
    [this.#deployment, this.logins, this.#hasStarted] = [undefined, undefined, false];
    this.evidence = new ServiceEvidence(this.#deps.clock);
  }
}
