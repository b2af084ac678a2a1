// The interface of an AWS service other than DynamoDB, such as Kinesis. All services share the cluster's endpoint, so
// tools need only one address. A service declares everything specific to it: its protocols and REST paths, the
// permissions its calls need, how they are audited, and its background work. service-request.ts runs a request.
import type { AwsApi } from "@azimuth/model/aws-apis.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { ParseContext } from "@azimuth/operations/operation.ts";
import type { Need } from "@azimuth/operations/permissions/need.ts";
import type { HttpResponse } from "./http-response.ts";
import type { Lifecycle } from "./lifecycle.ts";
import type { RouterRequest } from "./router-request.ts";
import type { Sender } from "./sender.ts";

export interface AwsService extends Lifecycle {
  /** The service's row in `awsApis`. */
  readonly api: AwsApi;
  /** The path prefixes of a REST API. Requests to other paths reach a service only if their method is POST. */
  readonly restPaths?: readonly string[];
  /**
   * The permissions that a call needs. Absent: the action of the operation's name on `*`. "self": `handle` checks
   * them, because they depend on stored state.
   */
  readonly permissions?: PermissionRule | "self";
  /** Absent: every call is a management event. */
  readonly audit?: AuditRules;
  /** Decodes a request. Returns undefined if it is for another service. */
  read(request: ServiceRequest): ServiceCall | undefined;
  /** Executes a call and returns its output, or throws a DynamoDbException. */
  handle(operation: string, input: unknown, sender?: Sender): Promise<object> | object;
}

/** A request to a service, before authentication. */
export type ServiceRequest = Omit<RouterRequest, "target">;

/** A decoded request, with the encoders for a response in the same protocol. */
export interface ServiceCall {
  readonly operation: string;
  /** The request's members, or a promise of them. Undefined or a DynamoDbException if the body cannot be decoded. */
  readonly input: unknown;
  reply(output: object): HttpResponse | Promise<HttpResponse>;
  reject(error: DynamoDbException): HttpResponse | Promise<HttpResponse>;
}

/** A call as permission rules see it. */
export interface CallToAuthorize {
  readonly operation: string;
  /** The operation's IAM action, such as `kinesis:PutRecord`. */
  readonly action: string;
  /** The request's members, not yet validated. */
  readonly input: Readonly<Record<string, unknown>>;
}

/** Returns the permissions that a call needs. Their resources also appear in the call's audit record. */
export type PermissionRule = (call: CallToAuthorize, context: ParseContext) => readonly Need[];

/** How a service's calls appear in CloudTrail. */
export interface AuditRules {
  /** The operations that are data events, which are recorded only if a trail selects them. */
  readonly dataOperations?: ReadonlySet<string>;
  /** The request members that a data event records. List none that can hold user data. */
  readonly dataParameters?: readonly string[];
  /** Matches the read-only operations whose names do not begin with Get, Describe or List. */
  readonly readOnly?: RegExp;
  /** Whether read-only calls also record their response. */
  readonly recordsReadResponses?: true;
  /** The operations that are recorded only if access is denied. */
  readonly deniedOnly?: ReadonlySet<string>;
  /** Returns the ARNs to record besides those of `permissions`. `result` is the output or the error. */
  resources?(input: Readonly<Record<string, unknown>>, result: object): readonly string[];
}

/** Returns the required permissions for an action on each of the resources, or on `*` if there is none. */
export function onResources(action: string, resources: readonly string[]): readonly Need[] {
  return (resources.length === 0 ? ["*"] : resources).map((resource) => ({ action, resource }));
}

/** Returns a `handle` method that dispatches by operation name and rejects other operations. */
export function byOperation<Input>(
  operations: Readonly<Record<string, (input: Input) => Promise<object> | object>>,
): AwsService["handle"] {
  return (operation, input) => {
    if (!Object.hasOwn(operations, operation)) throw unsupported(operation);
    return operations[operation]!(input as Input);
  };
}

export function unsupported(operation: string): DynamoDbException {
  return new DynamoDbException("UnknownOperationException", `${operation}: not supported by this version of Azimuth`);
}
