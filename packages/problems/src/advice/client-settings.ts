// Gives the settings with which the client of an HTTP service or a TCP dependency stops waiting for it.

export interface DependencyClient {
  readonly dependency: string;
  /** The `client` of a ServiceCall or of an InstancePeriod. */
  readonly client?: string | undefined;
}

/** Returns sentences on how to end each call to a silent dependency within the limit. */
export function clientDeadlineFix({ dependency }: DependencyClient, limitMs: number): string {
  return `Give each call to ${dependency} a timeout of ${limitMs} ms that includes its retries.`;
}

/** Returns sentences on how to replace a connection that stays silent after a failover. */
export function deadConnectionFix({ dependency }: DependencyClient): string {
  return `Close a connection to ${dependency} when a call on it reaches a timeout, so that the client reconnects.`;
}
