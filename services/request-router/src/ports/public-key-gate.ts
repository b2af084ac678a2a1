// Protects an endpoint whose key is no secret: one without authentication, or with a published root key. A signature
// then proves nothing, so the endpoint refuses foreign web pages and, on loopback, the other users of the machine.
// Health checks are exempt. An endpoint with a secret key serves every caller and every origin, as DynamoDB does.
import { isAnonymous } from "@azimuth/auth/requested-service.ts";
import { isPublishedSecret, type PageRule, refusePage } from "@azimuth/foundation/foreign-pages.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { callerOf, otherUserHeader, servesOnlyOwner } from "@azimuth/foundation/tls/real-caller.ts";
import type { ReceivedRequest } from "@azimuth/http/exchange.ts";
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import { localStackResponse } from "../localstack-routes.ts";

/**
 * Returns the error for a refused request. While the user of a new connection is looked up, it returns a promise, after
 * which it must be asked again.
 */
export type Gate = (request: ReceivedRequest) => DynamoDbException | undefined | Promise<unknown>;

export interface GateConfig extends PageRule {
  readonly authentication: boolean;
  /** Returns the root access keys, of which a router knows none until it has the cluster map. */
  readonly rootKeys: () => readonly { readonly secretAccessKey: string }[];
  /** False if the endpoint listens for other machines, and so for everyone on this one. */
  readonly isOnLoopback: boolean;
  readonly log: Logger;
}

/** The number of different refusals that are logged. A browser does not show a page the reason. */
const loggedMax = 20;

export function createGate(config: GateConfig): Gate {
  const { authentication, rootKeys, isOnLoopback, log } = config;
  const logged = new Set<string>();
  const refuse = (reason: string, { isLogged = true } = {}): DynamoDbException => {
    if (authentication && rootKeys().length === 0) {
      return new DynamoDbException("ServiceUnavailableException", "The cluster is starting.", 503);
    }
    if (isLogged && logged.size < loggedMax && !logged.has(reason)) {
      logged.add(reason);
      log.warn("a request was refused", { reason });
    }
    return new DynamoDbException("AccessDeniedException", reason, 403);
  };
  // The keys are read once for each connection, because that may copy the cluster map.
  const admitted = new WeakSet<ReceivedRequest["socket"]>();
  return ({ head, socket }) => {
    const ofPage = refusePage(config, head.method, head.headers);
    const isMarked = isOnLoopback && head.headers[otherUserHeader] !== undefined;
    if (ofPage === undefined && !isMarked && (!isOnLoopback || admitted.has(socket))) return undefined;
    if (!authentication || !areSecret(rootKeys())) {
      if (isHealthCheck(head)) return undefined;
      if (ofPage !== undefined) return refuse(ofPage);
      const caller = isMarked ? "other" : callerOf(socket);
      if (typeof caller !== "string") return caller;
      // A drill sends OPTIONS to learn whether other users are refused.
      if (caller === "other") return refuse(servesOnlyOwner, { isLogged: head.method !== "OPTIONS" });
    }
    admitted.add(socket);
    return undefined;
  };
}

function areSecret(keys: ReturnType<GateConfig["rootKeys"]>): boolean {
  return keys.length > 0 && !keys.some(({ secretAccessKey }) => isPublishedSecret(secretAccessKey));
}

function isHealthCheck(head: ReceivedRequest["head"]): boolean {
  if ((head.method !== "GET" && head.method !== "HEAD") || !isAnonymous(head)) return false;
  return /^\/(health|ping)?$/.test(head.url) || localStackResponse(head.url) !== undefined;
}
