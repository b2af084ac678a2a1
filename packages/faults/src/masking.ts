// Tells a node or a router how the active faults change its handling of gray failures: `pause-masking` switches the
// automatic reactions off, and `shift` asks for them by hand. Health is measured in either case.
import type { ActiveFaults } from "./active-faults.ts";

interface HasFaults {
  readonly faults?: ActiveFaults | undefined;
}

/** Returns whether the process now reacts to gray failures by itself. */
export function isMasking({ faults }: HasFaults, config: { readonly maskGrayFailures?: boolean | undefined }): boolean {
  return config.maskGrayFailures !== false && (faults?.atFullStrength("pause-masking").length ?? 0) === 0;
}

/** Returns whether an operator has shifted traffic and leaders away from the process. */
export function isShifted({ faults }: HasFaults): boolean {
  return (faults?.atFullStrength("shift").length ?? 0) > 0;
}
