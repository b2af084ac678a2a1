// Decides from OpenTelemetry's environment variables which traces are exported, and by which protocol. The SDK reads
// only the other OTEL_EXPORTER_OTLP_* variables and OTEL_RESOURCE_ATTRIBUTES.

const protocols = ["http/protobuf", "http/json"] as const;
export type OtlpProtocol = (typeof protocols)[number];

export type OtlpSettings =
  | { readonly kind: "off" }
  | { readonly kind: "on"; readonly protocol: OtlpProtocol; readonly sampling: Sampling }
  | { readonly kind: "invalid"; readonly reason: string };

/** The fractions of traces that are exported, from 0 to 1. */
export interface Sampling {
  readonly ofAllTraces: number;
  /** The fraction of the traces that do not continue a caller's. */
  readonly ofNewTraces: number;
}

export function readOtlpSettings(environment: Readonly<Record<string, string | undefined>>): OtlpSettings {
  // The specification treats an empty variable as unset, and prefers the variables for traces to the general ones.
  const read = (name: string): string | undefined => environment[`OTEL_${name}`]?.trim() || undefined;
  const readOtlp = (name: string) => read(`EXPORTER_OTLP_TRACES_${name}`) ?? read(`EXPORTER_OTLP_${name}`);
  const endpoint = readOtlp("ENDPOINT");
  const exporters = (read("TRACES_EXPORTER") ?? "otlp").toLowerCase().split(/\s*,\s*/);
  const isDisabled = read("SDK_DISABLED")?.toLowerCase() === "true" || !exporters.includes("otlp");
  const sampling = readSampling(read("TRACES_SAMPLER")?.toLowerCase(), Number(read("TRACES_SAMPLER_ARG")));
  if (endpoint === undefined || isDisabled || sampling.ofAllTraces === 0) return { kind: "off" };
  // The SDK would replace an invalid URL by its default address, to which the user did not ask to send anything.
  if (!isHttpUrl(endpoint)) return { kind: "invalid", reason: "the OTLP endpoint is not an http:// or https:// URL" };
  const given = readOtlp("PROTOCOL") ?? "http/protobuf";
  const protocol = protocols.find((known) => known === given.toLowerCase());
  if (protocol !== undefined) return { kind: "on", protocol, sampling };
  return { kind: "invalid", reason: `the OTLP protocol must be ${protocols.join(" or ")}, not ${given}` };
}

/** Ignores an unknown sampler and an invalid ratio, as the specification requires. */
function readSampling(sampler: string | undefined, argument: number): Sampling {
  const ratio = argument >= 0 && argument <= 1 ? argument : 1;
  switch (sampler) {
    case "always_off":
      return { ofAllTraces: 0, ofNewTraces: 1 };
    case "traceidratio":
      return { ofAllTraces: ratio, ofNewTraces: 1 };
    case "parentbased_always_off":
      return { ofAllTraces: 1, ofNewTraces: 0 };
    case "parentbased_traceidratio":
      return { ofAllTraces: 1, ofNewTraces: ratio };
    default:
      return { ofAllTraces: 1, ofNewTraces: 1 };
  }
}

function isHttpUrl(text: string): boolean {
  try {
    return /^https?:$/.test(new URL(text).protocol);
  } catch {
    return false;
  }
}
