// Builds the response that carries a verdict, of an observation or of a drill. The report code is loaded at first use.
import type { DrillVerdict } from "@azimuth/drills/drill-verdict.ts";
import { verdictJson } from "@azimuth/drills/legacy-names.ts";

export async function verdictResponse(verdict: DrillVerdict) {
  const { verdictText } = await import("@azimuth/drills/report/report-text.ts");
  return {
    result: verdict.outcome === "none" ? "inconclusive" : verdict.outcome,
    text: verdictText(verdict, { colour: false }).replace(/^\n+/, ""),
    verdict: verdictJson(verdict),
  };
}
