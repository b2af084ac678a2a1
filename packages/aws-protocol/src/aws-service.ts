// AWS services beside DynamoDB that its users call for their tables, such as Application Auto Scaling: they are
// answered on the same endpoint, so that tools work unchanged with one address. Each is a Companion: it recognises its
// requests, says for which service they have to be signed, and carries them out.
import type { Logger } from "@azimuth/foundation/logger.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { Sender, Caller } from "./sender.ts";
import type { HttpResponse } from "./http-response.ts";
import { clientErrorOf } from "./client-error.ts";
import type { RouterRequest } from "./router-request.ts";

/** A request for one of them, before anybody knows who sent it. */
export type ServiceRequest = Omit<RouterRequest, "target">;

/** A request as its protocol has it. */
export interface ServiceCall {
  readonly operation: string;
  /** May be a promise. Undefined, or the DynamoDbException that says why: the document cannot be read. */
  readonly input: unknown;
  /** The answer in the protocol of the request. */
  reply(output: object): HttpResponse | Promise<HttpResponse>;
  refuse(error: DynamoDbException): HttpResponse | Promise<HttpResponse>;
}

export interface AwsService {
  /** The service in the credential scope of a signature. */
  readonly signedFor: string;
  /** Its operations ask for their permissions themselves, as the `sender` of their call. */
  readonly authorizesItself?: true;
  /** Undefined: the request is for another service. */
  read(request: ServiceRequest): ServiceCall | undefined;
  /** Throws the DynamoDbException that refuses the call. */
  answer(operation: string, input: unknown, sender?: Sender): Promise<object> | object;
}

export interface NamedCall {
  /** As it is signed for. */
  readonly service: string;
  readonly operation: string;
  readonly input: unknown;
}

/** Access control and the trail (access/access.ts). */
export interface ServiceGate {
  senderOf(request: ServiceRequest, caller: Caller): Sender;
  /** Throws the DynamoDbException that denies the call. */
  authorize(sender: Sender, call: NamedCall): void;
  /** `result`: the output, or the DynamoDbException that refused the call. */
  answered(sender: Sender, call: NamedCall, result: object): void;
}

export interface AwsServiceDeps {
  readonly log: Logger;
  /** Absent: every caller may do everything. */
  readonly gate?: ServiceGate;
  readonly awsServices: readonly AwsService[];
  /** Throws the DynamoDbException that refuses the sender. */
  authenticate(request: ServiceRequest, service: string): unknown;
}

/** Undefined: the request is for none of them. */
export function answerService(deps: AwsServiceDeps, request: ServiceRequest): Promise<HttpResponse> | undefined {
  for (const awsService of deps.awsServices) {
    const call = awsService.read(request);
    if (call !== undefined) return answerCall(deps, request, awsService, call);
  }
  return undefined;
}

async function answerCall(
  { authenticate, gate, log }: AwsServiceDeps, request: ServiceRequest, awsService: AwsService, call: ServiceCall,
): Promise<HttpResponse> {
  let note: ((result: object) => void) | undefined;
  try {
    const input = await call.input;
    if (input === undefined) throw new DynamoDbException("SerializationException", "");
    if (input instanceof DynamoDbException) throw input;
    const caller = await authenticate(request, awsService.signedFor) as Caller;
    const sender = gate?.senderOf(request, caller);
    if (gate !== undefined && sender !== undefined) {
      const named = { service: awsService.signedFor, operation: call.operation, input };
      note = (result) => gate.answered(sender, named, result);
      if (awsService.authorizesItself !== true) gate.authorize(sender, named);
    }
    const output = await awsService.answer(call.operation, input, sender);
    note?.(output);
    return await call.reply(output);
  } catch (thrown) {
    const error = clientErrorOf(thrown, log, { requestId: request.id, operation: call.operation.slice(0, 100) });
    note?.(error);
    return call.refuse(error);
  }
}
