// Converts the addresses in Linux's tables of sockets and routes, such as /proc/net/tcp (proc_net(5)).
import { SocketAddress } from "node:net";
import { endianness } from "node:os";

export interface TcpConnection {
  /** The remote end. */
  readonly address: string;
  readonly port: number;
  readonly localPort: number;
  /** Whether the connection is established. The tables also list those that have just closed. */
  readonly isOpen: boolean;
  readonly inode: string;
}

const establishedState = "01";
const connectionLine = /: \w+:(\w+) (\w+):(?!0000)(\w+) (\w\w) (?:\S+ +){5}(\d+)/g;

/** Returns the connections in the text of the tables `tcp` and `tcp6`, without the listening sockets. */
export function connectionsIn(tables: string): readonly TcpConnection[] {
  return [...tables.matchAll(connectionLine)].map(([, localPort = "", words = "", port = "", state, inode = ""]) => ({
    // A busy machine lists thousands of closed connections, whose addresses few callers need.
    get address() {
      return addressOf(swapWords(Buffer.from(words, "hex")));
    },
    port: parseInt(port, 16),
    localPort: parseInt(localPort, 16),
    isOpen: state === establishedState,
    inode,
  }));
}

/** Converts in either direction. The kernel prints an address as 32-bit words in the machine's byte order. */
export function swapWords(bytes: Buffer): Buffer {
  return endianness() === "LE" ? Buffer.from(bytes).swap32() : bytes;
}

/** Returns an address that is mapped to IPv6, as the JVM's are, in the notation of IPv4. */
export function addressOf(bytes: Buffer): string {
  if (bytes.length === 4) return bytes.join(".");
  const address = bytes.toString("hex").replaceAll(/(.{4})(?!$)/g, "$1:");
  return new SocketAddress({ address, family: "ipv6" }).address.replace(/^::ffff:(?=\d+\.)/, "");
}
