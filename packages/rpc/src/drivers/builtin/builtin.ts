// The driver of `--transport builtin`: gRPC on our own HTTP/2, which needs less CPU time than @grpc/grpc-js
// (docs/internals/decisions/0003-batched-streams.md).
import { connect } from "node:net";
import { formatAddress } from "@azimuth/foundation/address.ts";
import type { Driver, DriverDeps } from "../driver.ts";
import { GrpcStream } from "./grpc-stream.ts";

export function createBuiltinDriver({ clock, limits }: DriverDeps): Driver {
  return {
    accept: (socket, handlers) => new GrpcStream({ socket, clock, limits, handlers }),
    call(destination, metadata, handlers) {
      const { host, port, path, tls } = destination;
      const socket = path !== undefined ? connect(path)
        : tls?.call(host, port) ?? connect({ host, port, noDelay: true });
      const call = { authority: formatAddress(destination), metadata };
      return new GrpcStream({ socket, clock, limits, handlers, call });
    },
    // Writes go straight to the socket, so there is nothing to wait for.
    drain: (done) => clock.defer(done),
  };
}
