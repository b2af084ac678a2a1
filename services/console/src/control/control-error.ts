// An expected failure of a handler, which becomes a response of the form { error }.
import { failure, type Reply } from "@azimuth/operator/http.ts";

export class ControlError extends Error {
  /** The HTTP status of the response. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export async function catchingErrors<Body>(serve: () => Reply<Body> | Promise<Reply<Body>>): Promise<Reply<Body>> {
  try {
    return await serve();
  } catch (error) {
    if (!(error instanceof ControlError)) throw error;
    return failure(error.status, error.message);
  }
}
