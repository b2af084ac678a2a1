// Parses and prints the address of a process as flags, members and URLs write it: host:port, with an IPv6
// address in brackets ([::1]:8000). Sockets want the host without brackets.

export interface Address {
  /** The host, without brackets. */
  readonly host: string;
  readonly port: number;
}

/** Parses host:port, or returns undefined. An IPv6 address is also accepted without its brackets. */
export function parseAddress(text: string): Address | undefined {
  const match = /^(?:\[([0-9a-f:.]+(?:%[^\]\s]+)?)\]|([^\s[\]/]+)):(\d{1,5})$/i.exec(text);
  const port = Number(match?.[3]);
  return match === null || port > 65535 ? undefined : { host: (match[1] ?? match[2]) as string, port };
}

export function formatAddress({ host, port }: Address): string {
  return `${host.includes(":") ? `[${host}]` : host}:${port}`;
}
