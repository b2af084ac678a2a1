// Adds TLS to sockets: mutual TLS between the processes of a cluster, and server-only TLS for the endpoint's clients.
import type { Socket } from "node:net";
import { connect, createSecureContext, createServer, type SecureContext, type Server, type TlsOptions } from "node:tls";
import { type Certificates, issuedCertificates, loopbackNames } from "./real-certificates.ts";

type SocketHandler = (socket: Socket) => void;

export interface MutualTls {
  call(host: string, port: number): Socket;
  /** Starts the client's handshake on a socket that is already connected. */
  secure(socket: Socket): Socket;
  /** Returns a handler for accepted sockets. `secured` receives those whose client has a certificate of the cluster. */
  acceptor(secured: SocketHandler): SocketHandler;
}

/** The name in every process's certificate. It proves membership of the cluster, whatever the address. */
export const memberName = "member.azimuth.invalid";
const handshakeMsMax = 10_000;
/** AES-128 is the cheapest cipher on processors with AES instructions. */
const betweenMembers = { minVersion: "TLSv1.3", ciphers: "TLS_AES_128_GCM_SHA256" } as const;

/** Opens mutual TLS with the certificate authority in `folder`. Returns undefined without a folder. */
export function openMutualTls(folder: string | undefined): MutualTls | undefined {
  if (folder === undefined) return undefined;
  const certificates = issuedCertificates(folder, [memberName, ...loopbackNames]);
  const context = renewing(certificates, (pair): SecureContext => createSecureContext({ ...pair, ...betweenMembers }));
  const client = () => ({ servername: memberName, secureContext: context(), rejectUnauthorized: true });
  return {
    call: (host, port) => connect({ host, port, ...client() }).setNoDelay(),
    secure: (socket) => connect({ socket, ...client() }),
    acceptor: (secured) =>
      acceptor(certificates, { ...betweenMembers, requestCert: true, rejectUnauthorized: true }, secured),
  };
}

export function httpsAcceptor(
  certificates: Certificates, secured: SocketHandler, protocols = ["http/1.1", "h2", "http/1.0"],
): SocketHandler {
  return acceptor(certificates, { minVersion: "TLSv1.2", ALPNProtocols: protocols }, secured);
}

function acceptor(certificates: Certificates, options: TlsOptions, secured: SocketHandler): SocketHandler {
  const server = renewing(certificates, (pair): Server =>
    createServer({ ...pair, ...options, handshakeTimeout: handshakeMsMax }, secured)
      .on("tlsClientError", (_, socket) => socket.destroy()));
  return (socket) => void server().emit("connection", socket);
}

/** Caches the result of `make` until the certificate is renewed. */
function renewing<Made>(certificates: Certificates, make: (pair: ReturnType<Certificates>) => Made): () => Made {
  let last: { readonly pair: unknown; readonly made: Made } | undefined;
  return () => {
    const pair = certificates();
    if (last?.pair !== pair) last = { pair, made: make(pair) };
    return last.made;
  };
}
