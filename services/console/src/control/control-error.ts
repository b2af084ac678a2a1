// An expected failure of a route of the control API. control-api.ts turns it into a response of the form { error }.

export class ControlError extends Error {
  /** The HTTP status of the response. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}
