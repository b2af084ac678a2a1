// Authentication of requests against the credentials kept in the cluster (packages/auth verifies the signature).
//
// A valid key may be unknown to this router, because the router has just started or the key has just been made. No
// SDK repeats a request after "the security token is invalid". So the router gives that answer only when it has
// fetched the map since the request came. A router without any map answers that it is not available.
//
// The keys of users and sessions are strict (verify-request.ts), and a user's takes no session token. The root's is
// lenient as in the first version, unless there is a strict check (access/strict-signatures.ts).
import type { Caller } from "@azimuth/aws-protocol/sender.ts";
import type { Clock } from "@azimuth/foundation/clock.ts";
import { sessionTokenOf } from "@azimuth/auth/credentials.ts";
import { SigningKeys } from "@azimuth/auth/signing-keys.ts";
import { verifyRequest, type VerifyResult } from "@azimuth/auth/verify-request.ts";
import type { MapFollower } from "@azimuth/cluster/map/map-follower.ts";
import { optionalSyncMs, type SyncMap } from "@azimuth/cluster/map/map-sync.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { StrictCheck } from "./strict-signatures.ts";
import { promised } from "@azimuth/cluster/client/outcomes.ts";
import type { RouterRequest } from "@azimuth/aws-protocol/router-request.ts";

export interface KeyHolder extends Caller {
  readonly secretAccessKey: string;
}

/**
 * Returns the sender of the request, or throws the DynamoDbException that refuses it. A promise only when the answer
 * is not known here yet.
 */
export type Authenticate = (request: Signed, service?: string) => Answer;

type Answer = Caller | Promise<Caller>;

/** `service`, if it is another one than DynamoDB, is the one that the signature has to be for. */
type Signed = Omit<RouterRequest, "target">;

export interface AuthenticatorDeps {
  readonly clock: Clock;
  readonly follower: MapFollower;
  readonly region: string;
  /** Asks for what is new in the map; `done` runs when the answer has come or no process answered. */
  refreshMap(done: () => void): void;
  /** Takes the place of `refreshMap` while the control plane has a leader, whose followers may lack a new key. */
  readonly syncMap?: SyncMap;
  /** The key of a user or a session, which the map's root keys are not. Throws for a session that has expired. */
  findKey?(accessKeyId: string, sessionToken: string): KeyHolder | undefined;
  readonly strictCheck?: StrictCheck | undefined;
  /** False: every request is accepted, under the name that its signature gives, if it has one. */
  readonly enabled: boolean;
  /** How long a request waits for the first map. */
  readonly patienceMs: number;
}

/** Invented keys must not keep the control plane busy. */
const refreshPauseMs = 100;

export function createAuthenticator(deps: AuthenticatorDeps): Authenticate {
  const { clock, follower, enabled, strictCheck } = deps;
  /** The request that is being verified, and the holder of its key unless that is the root. */
  let current: Signed | undefined;
  let holder: KeyHolder | undefined;
  const findSecret = (accessKeyId: string): string | undefined => {
    const root = follower.credential(accessKeyId);
    if (root !== undefined && strictCheck === undefined) return root.secretAccessKey;
    const token = sessionTokenOf(current!.headers, current!.query);
    if (root !== undefined) return token === "" ? root.secretAccessKey : undefined;
    return (holder = deps.findKey?.(accessKeyId, token))?.secretAccessKey;
  };
  const strictRegion = (): string | undefined => (holder ?? strictCheck) && deps.region;
  const keys = new SigningKeys();
  const verify = (request: Signed, service = "dynamodb"): VerifyResult => {
    current = request;
    holder = undefined;
    const { repeated } = request;
    const whole = repeated === undefined ? request : { ...request, headers: repeated };
    return verifyRequest(whole, { now: clock.wallNow(), findSecret, keys, service, strictRegion });
  };
  const callerOf = (request: Signed, service?: string, verdict = verify(request, service)): Answer => {
    if (verdict.kind === "refused") throw verdict.exception;
    const waited = strictCheck?.(request, verdict.claim);
    return waited?.then(() => callerOf(request, service)) ?? holder ?? { accessKeyId: verdict.accessKeyId };
  };
  const learnKeys = createKeyLearner(deps);
  return (request, service) => {
    if (!enabled) return { accessKeyId: "anonymous" };
    const verdict = verify(request, service);
    if (verdict.kind === "refused" && verdict.exception.type === "UnrecognizedClientException") {
      return learnKeys().then(() => callerOf(request, service));
    }
    return callerOf(request, service, verdict);
  };
}

/** The promise settles when all keys are known that there were at the call; it is rejected when that cannot be told. */
function createKeyLearner(deps: AuthenticatorDeps): () => Promise<void> {
  const { clock, follower, refreshMap, syncMap, patienceMs } = deps;
  let next: Promise<void> | undefined;
  let quietUntil = 0;

  const firstMap = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const end = (settle: () => void): void => {
        timer.cancel();
        unsubscribe();
        settle();
      };
      const timer = clock.after(patienceMs, () => end(() => reject(withoutKeys())));
      const unsubscribe = follower.onChange(() => end(resolve));
    });

  /** Shared by all requests that come before it begins. */
  const nextRefresh = (): Promise<void> => {
    const waitMs = Math.max(0, quietUntil - clock.now());
    next ??= promised<void>((begin) => clock.after(waitMs, () => begin())).then(async () => {
      next = undefined;
      quietUntil = clock.now() + refreshPauseMs;
      if (syncMap === undefined || !await syncMap(optionalSyncMs)) await promised<void>(refreshMap);
    });
    return next;
  };

  return () => (follower.revision === 0 ? firstMap() : nextRefresh());
}

function withoutKeys(): DynamoDbException {
  const reason = "This router has not reached the cluster yet, so it cannot tell who may call.";
  return new DynamoDbException("ServiceUnavailableException", reason, 503);
}
