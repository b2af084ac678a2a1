// Finds and caches the secret and the identity of an access key in one version of the account, so that a request needs
// one lookup for its caller's policies.
import { DynamoDbException } from "@azimuth/model/exceptions.ts";
import type { Account } from "./account.ts";
import { identityOf, type Identity } from "./identity.ts";
import { openSession } from "./sessions.ts";

export interface KnownKey {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly identity: Identity;
}

/** The maximum number of cached sessions. The cache is cleared when it overflows. */
const sessionsMax = 2000;

export class KeyRing {
  readonly #account: Account;
  readonly #keyById = new Map<string, KnownKey>();
  readonly #keyByToken = new Map<string, KnownKey>();

  constructor(account: Account) {
    this.#account = account;
  }

  /** Returns undefined for a key that is unknown or inactive. */
  ofUser(accessKeyId: string): KnownKey | undefined {
    const known = this.#keyById.get(accessKeyId);
    if (known !== undefined) return known;
    const { user, key } = this.#account.key(accessKeyId) ?? {};
    if (key?.status !== "Active") return undefined;
    const found = { accessKeyId: key.id, secretAccessKey: key.secret, identity: identityOf(this.#account, user) };
    this.#keyById.set(key.id, found);
    return found;
  }

  /** Returns undefined if the token belongs to another key, or its user or role was deleted. Throws if it expired. */
  ofSession({ accessKeyId, token }: Record<"accessKeyId" | "token", string>, now: number): KnownKey | undefined {
    const known = this.#keyByToken.get(token) ?? this.#open(token);
    if (known?.accessKeyId !== accessKeyId) return undefined;
    if (now < known.identity.session!.expiresAt) return known;
    throw new DynamoDbException("ExpiredTokenException", "The security token included in the request is expired");
  }

  /** Verifies a session token with the account's signing key (the seal), and caches the session. */
  #open(token: string): KnownKey | undefined {
    const seal = this.#account.find("seal", "sessions");
    const opened = seal && openSession(seal, token);
    if (opened === undefined) return undefined;
    const { session, secretAccessKey } = opened;
    const holder = session.of && this.#account.find(session.of.kind, session.of.name);
    if (holder?.id !== session.of?.id) return undefined;
    const identity = identityOf(this.#account, holder, session);
    const found = { accessKeyId: session.accessKeyId, secretAccessKey, identity };
    if (this.#keyByToken.size >= sessionsMax) this.#keyByToken.clear();
    this.#keyByToken.set(token, found);
    return found;
  }
}
