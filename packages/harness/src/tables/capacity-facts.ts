// What a table file says about a table beyond its CreateTable request. Only the capacity model asks for it.

export interface CapacityFacts {
  readonly scaling: readonly ScalingSetup[];
  /** Whether the table has no auto scaling besides `scaling`. The output of DescribeTable does not show any. */
  readonly isScalingKnown: boolean;
  /** The contents of the table and of its indexes, if it exists. */
  readonly contents: readonly Contents[];
  readonly regions: number;
}

/** The units that scale. */
export interface ScaledUnits {
  /** The name of the index, or "" for the table. */
  readonly owner: string;
  readonly direction: "read" | "write";
}

export interface ScalingSetup extends ScaledUnits {
  readonly minUnits: number;
  readonly maxUnits: number;
  readonly targetPercent: number;
  readonly inCooldownSeconds: number;
  readonly isInDisabled: boolean;
}

export interface Contents {
  /** The name of the index, or "" for the table. */
  readonly owner: string;
  readonly bytes: number;
  readonly items: number;
}
