// Builds Amazon Resource Names: arn:aws:SERVICE:REGION:ACCOUNT:RESOURCE. Every ARN that Azimuth emits is built here.

/** The region and account that own a resource. */
export interface ArnScope {
  readonly region: string;
  readonly accountId: string;
}

/** Returns the ARN of a resource in one region, such as `table/orders` in `dynamodb`. */
export function regionalArn(service: string, { region, accountId }: ArnScope, resource: string): string {
  return `arn:aws:${service}:${region}:${accountId}:${resource}`;
}

/** Returns the ARN of a resource that belongs to no region, such as an IAM role or a global table. */
export function globalArn(service: string, accountId: string, resource: string): string {
  return regionalArn(service, { region: "", accountId }, resource);
}

/** Returns the ARN of an S3 object, which names neither region nor account. `key` may contain wildcards. */
export function s3ObjectArn(bucket: string, key: string): string {
  return globalArn("s3", "", `${bucket}/${key}`);
}
