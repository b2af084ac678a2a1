// Decides from OpenTelemetry's environment variables whether spans are exported, and by which protocol. The SDK reads
// the other variables itself, such as OTEL_EXPORTER_OTLP_HEADERS.

const protocols = ["http/protobuf", "http/json"] as const;
export type OtlpProtocol = (typeof protocols)[number];

export type OtlpSettings =
  | { readonly kind: "off" }
  | { readonly kind: "on"; readonly protocol: OtlpProtocol }
  | { readonly kind: "invalid"; readonly reason: string };

export function readOtlpSettings(environment: Readonly<Record<string, string | undefined>>): OtlpSettings {
  // The specification treats an empty variable as unset, and prefers the variables for traces to the general ones.
  const read = (name: string): string | undefined => environment[`OTEL_${name}`]?.trim() || undefined;
  const readOtlp = (name: string) => read(`EXPORTER_OTLP_TRACES_${name}`) ?? read(`EXPORTER_OTLP_${name}`);
  const endpoint = readOtlp("ENDPOINT");
  const isDisabled = read("SDK_DISABLED")?.toLowerCase() === "true" || read("TRACES_EXPORTER") === "none";
  if (endpoint === undefined || isDisabled) return { kind: "off" };
  // The SDK would replace an invalid URL by its default address, to which the user did not ask to send anything.
  if (!isHttpUrl(endpoint)) return { kind: "invalid", reason: "the OTLP endpoint is not an http:// or https:// URL" };
  const given = readOtlp("PROTOCOL") ?? "http/protobuf";
  const protocol = protocols.find((known) => known === given);
  if (protocol !== undefined) return { kind: "on", protocol };
  return { kind: "invalid", reason: `the OTLP protocol must be ${protocols.join(" or ")}, not ${given}` };
}

function isHttpUrl(text: string): boolean {
  try {
    return /^https?:$/.test(new URL(text).protocol);
  } catch {
    return false;
  }
}
