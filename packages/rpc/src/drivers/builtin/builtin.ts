// The driver of `--transport builtin`: gRPC on our own HTTP/2, which needs less CPU time than @grpc/grpc-js
// (docs/internals/decisions/0003-batched-streams.md).
import { connect } from "node:net";
import { type Driver, type DriverDeps, endpointOf } from "../driver.ts";
import { GrpcStream } from "./grpc-stream.ts";

export function createBuiltinDriver({ clock, limits }: DriverDeps): Driver {
  return {
    accept: (socket, handlers) => new GrpcStream({ socket, clock, limits, handlers }),
    call(destination, metadata, handlers) {
      const { host, port, path, tls } = destination;
      const socket = path === undefined ? tls?.call(host, port) ?? connect({ host, port, noDelay: true }) : connect(path);
      return new GrpcStream({ socket, clock, limits, handlers, call: { authority: endpointOf(destination), metadata } });
    },
    // Writes go straight to the socket, so there is nothing to wait for.
    drain: (done) => clock.defer(done),
  };
}
