// Reads the TCP connections of a container from its tables in /proc/PID/net (proc_net(5)).
import { BlockList, isIPv4 } from "node:net";
import { addressOf, connectionsIn, swapWords, type TcpConnection } from "@azimuth/foundation/tls/real-tcp-table.ts";

export interface Peer extends Pick<TcpConnection, "address" | "port" | "isOpen"> {
  /** Whether the address is in one of the container's own networks, which need not have private addresses. */
  readonly isInProject: boolean;
}

/** `read` returns the text of a table, such as "tcp". The result leaves out listening sockets and loopback. */
export function readPeers(read: (table: string) => string): readonly Peer[] {
  const networks = new BlockList();
  const bytesOf = (hex: string): Buffer => swapWords(Buffer.from(hex, "hex"));
  for (const [, network = "", mask = ""] of read("route").matchAll(
    /^\S+\t([\dA-F]{8})\t(?:\S+\t){5}([\dA-F]{8})\t/gm,
  )) {
    const prefix = Math.clz32(~bytesOf(mask).readInt32BE());
    if (prefix > 0) networks.addSubnet(addressOf(bytesOf(network)), prefix);
  }
  for (const [, network = "", prefix = ""] of read("ipv6_route").matchAll(/^(\w{32}) (?!00)(\w\w) /gm)) {
    networks.addSubnet(addressOf(Buffer.from(network, "hex")), parseInt(prefix, 16), "ipv6");
  }
  return connectionsIn(`${read("tcp")}${read("tcp6")}`)
    .filter(({ address }) => !/^127\.|^::1$/.test(address))
    .map(({ address, port, isOpen }) => {
      const isInProject = networks.check(address, isIPv4(address) ? "ipv4" : "ipv6");
      return { address, port, isOpen, isInProject };
    });
}
