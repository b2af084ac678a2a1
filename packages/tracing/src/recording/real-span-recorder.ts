// Creates the span recorder of a real router or node. The OpenTelemetry SDK is loaded only if the standard environment
// variables name an OTLP receiver.
import type { Logger } from "@azimuth/foundation/logger.ts";
import { createRealRandom } from "@azimuth/foundation/real-random.ts";
import type { MemberHost } from "@azimuth/operator/hosting/process-host.ts";
import { SpanRecorder } from "./span-recorder.ts";

export interface RealSpanRecorderOptions {
  readonly name: string;
  readonly zone: string;
  readonly kind: "request-router" | "storage-node";
  readonly log: Logger;
}

export function createRealSpanRecorder(host: MemberHost, { name }: RealSpanRecorderOptions): SpanRecorder {
  const { clock, environment } = host;
  const samplesAll = environment["OTEL_TRACES_SAMPLER"] === "always_on";
  return new SpanRecorder({ process: name, clock, random: createRealRandom(), samplesAll });
}
