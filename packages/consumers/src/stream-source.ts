// The interface through which a worker reads a change stream. A position is an opaque string. It is stored as a
// checkpoint, so it must keep its meaning permanently and in every process.

/** A record as GetRecords returns it. */
export interface StreamRecord {
  readonly eventID: string;
  readonly eventName: "INSERT" | "MODIFY" | "REMOVE";
  readonly awsRegion: string;
  readonly dynamodb: {
    /** Seconds since 1970. */
    readonly ApproximateCreationDateTime: number;
    readonly Keys: object;
    readonly NewImage?: object;
    readonly OldImage?: object;
    readonly SequenceNumber: string;
    readonly SizeBytes: number;
    readonly StreamViewType: string;
  };
  readonly userIdentity?: { readonly PrincipalId: string; readonly Type: string };
}

export interface Entry {
  readonly record: StreamRecord;
  /** The position after this record. */
  readonly next: string;
}

export interface SourceShard {
  readonly id: string;
  readonly parent: string | undefined;
  /** Whether the shard receives no more records. */
  readonly isClosed: boolean;
  /** The StreamViewType of the shard's newest records, if the source knows it. */
  readonly view?: string | undefined;
}

/** The position of a shard's oldest record that has not been trimmed. */
export const oldest = "oldest";

export type Page =
  /** Without `next` the shard is closed and was read to its end. */
  | { readonly kind: "records"; readonly entries: readonly Entry[]; readonly next: string | undefined }
  /** Records after this position have expired and were trimmed. */
  | { readonly kind: "trimmed" }
  /** The shard or its stream no longer exists. */
  | { readonly kind: "gone" };

/** A change stream. Its methods throw a DynamoDbException while it is unavailable. */
export interface StreamSource {
  /** Returns all readable shards, or undefined if the stream no longer exists. */
  shards(): Promise<readonly SourceShard[] | undefined>;
  /** Returns the position after a shard's last record. */
  newest(shard: string): Promise<string>;
  read(shard: string, position: string, limit: number): Promise<Page>;
}
