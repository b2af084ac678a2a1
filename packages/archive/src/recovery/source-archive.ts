// Reads the archive of another cluster: its tables, their descriptions and their objects. It has no method that writes.
import type { ArchiveDescription } from "@azimuth/model/backup.ts";
import { isSealed, unseal } from "@azimuth/storage/encryption/envelope.ts";
import { decodeDescription } from "../archive-format.ts";
import { listArchive, tableOfKey, type TableArchive } from "../archive-names.ts";
import { ArchiveDamage, readWhole, StoreProblem, type ObjectStore } from "../object-store.ts";
import { ownerOf } from "../owners.ts";
import { listDescriptions } from "./descriptions.ts";

export interface SourceLocation {
  readonly store: ObjectStore;
  /** The cluster key of the reader, if it has one. */
  readonly key?: Uint8Array | undefined;
}

/** A table of the archive, with its description or the reason why that cannot be read. */
export type SourceTable = { readonly uuid: string; readonly clusterId: string | undefined } & (
  | { readonly description: ArchiveDescription }
  | { readonly problem: string }
);

export class SourceArchive {
  readonly #store: ObjectStore;
  readonly #key: Uint8Array | undefined;

  constructor({ store, key }: SourceLocation) {
    this.#store = store;
    this.#key = key;
  }

  /** Whether the reader has a key, and so expects authenticated objects. */
  get hasKey(): boolean {
    return this.#key !== undefined;
  }

  async tables(): Promise<readonly SourceTable[]> {
    const uuids = new Set<string | undefined>();
    for await (const { key } of this.#store.list("")) uuids.add(tableOfKey(key));
    const tables: SourceTable[] = [];
    for (const uuid of uuids) {
      if (uuid === undefined) continue;
      try {
        const description = await this.description(uuid);
        tables.push({ uuid, clusterId: description.clusterId, description });
      } catch (error) {
        if (!(error instanceof ArchiveDamage)) throw error;
        const clusterId = await ownerOf(this.#store, uuid).catch(ignoreStoreProblem);
        tables.push({ uuid, clusterId, problem: error.message });
      }
    }
    return tables;
  }

  async description(table: string): Promise<ArchiveDescription> {
    const name = (await listDescriptions(this.#store, table)).at(-1);
    if (name === undefined) {
      throw new ArchiveDamage("Unavailable", `the archive lacks ${table}/descriptions/, which was deleted, or never ` +
        "written because its cluster ran an earlier version of Azimuth");
    }
    const description = decodeDescription(name, await this.read(name, { isEncrypted: false }));
    // The description of an encrypted archive must itself be encrypted.
    return description.isEncrypted ? decodeDescription(name, await this.read(name, description)) : description;
  }

  objects(table: string): Promise<TableArchive> {
    return listArchive(this.#store, table);
  }

  /** Returns the decrypted content of an object, or throws ArchiveDamage. */
  async read(name: string, { isEncrypted }: Pick<ArchiveDescription, "isEncrypted">): Promise<Uint8Array> {
    const stored = await this.#readStored(name);
    if (stored === undefined) throw new ArchiveDamage("Unavailable", `the archive lacks ${name}`);
    if (!isSealed(stored)) {
      if (!isEncrypted) return stored;
      throw new ArchiveDamage("AccessDenied", `${name} is not encrypted, so its cluster has not written it`);
    }
    if (this.#key === undefined) {
      throw new ArchiveDamage("AccessDenied",
        "the archive is encrypted, so this cluster must be started with the lost cluster's --key-file");
    }
    const content = unseal(stored, { key: this.#key, label: name });
    if (content !== undefined) return content;
    throw new ArchiveDamage("AccessDenied", `${name} is damaged, or its key is not this cluster's --key-file`);
  }

  /**
   * A store that still lists objects has a problem with this one only: it may be in S3 Glacier, under a disabled KMS
   * key, or a file without read permission. Otherwise the listing throws the problem of the whole store.
   */
  async #readStored(name: string): Promise<Uint8Array | undefined> {
    try {
      return await readWhole(this.#store, name);
    } catch (error) {
      if (!(error instanceof StoreProblem)) throw error;
      for await (const _listed of this.#store.list(name)) break;
      throw new ArchiveDamage(error.code, `${name} cannot be read: ${error.message.replace(/\.$/, "")}`);
    }
  }
}

function ignoreStoreProblem(error: unknown): undefined {
  if (!(error instanceof StoreProblem)) throw error;
  return undefined;
}
