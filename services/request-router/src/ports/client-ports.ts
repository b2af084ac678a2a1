// The ports on which a router serves clients. While they are held back (real-starting-file.ts), it serves the same API
// on a free loopback port, the setup port, which only its admin port's GET /health names.
import type { Timer } from "@azimuth/foundation/clock.ts";
import type { HttpServer } from "../http-server.ts";

export interface ClientPort {
  readonly host: string;
  readonly port: number;
  readonly vpcEndpoint?: string;
}

export interface ClientPortsDeps {
  serve(port: ClientPort, onListening: (port: number) => void): HttpServer;
  /** Calls `open` when clients may connect. Returns the wait, unless that was at once. */
  openWhenStarted(open: () => void): Timer | undefined;
}

export class ClientPorts {
  /** It is defined until all other ports are open. */
  setupPort: number | undefined;
  readonly #servers = new Set<HttpServer>();
  readonly #wait: Timer | undefined;
  readonly #setup: HttpServer | undefined;

  constructor({ serve, openWhenStarted }: ClientPortsDeps, ports: readonly ClientPort[]) {
    let closed = ports.length;
    const opened = (): void => {
      if (--closed > 0) return;
      this.setupPort = undefined;
      if (this.#setup !== undefined && this.#servers.delete(this.#setup)) this.#setup.drain(() => undefined);
    };
    this.#wait = openWhenStarted(() => {
      for (const port of ports) this.#servers.add(serve(port, opened));
    });
    if (this.#wait === undefined) return;
    this.#setup = serve({ host: "127.0.0.1", port: 0 }, (port) => void (this.setupPort = port));
    this.#servers.add(this.#setup);
  }

  /** Opens no further port, and resolves when the last connection is closed. */
  async drain(): Promise<void> {
    this.#wait?.cancel();
    const servers = [...this.#servers];
    this.#servers.clear();
    await Promise.all(servers.map((server) => new Promise<void>((done) => server.drain(done))));
  }
}
