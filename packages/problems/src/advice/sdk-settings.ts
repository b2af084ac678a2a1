// Gives the settings with which a DynamoDB call ends within a limit, in the SDK that sent a request. The SDK is
// recognised by its user agent. Code stands between backticks.

const sdks = [
  { name: "boto3", userAgent: /\b(boto3|botocore|aiobotocore)\//i },
  { name: "JavaScript", userAgent: /\baws-sdk-js\/3/ },
  { name: "JavaScript v2", userAgent: /\baws-sdk-nodejs\/2/ },
  { name: "Java", userAgent: /\baws-sdk-java\/2/ },
  { name: "Java v1", userAgent: /\baws-sdk-java\/1/ },
  { name: "Go", userAgent: /\baws-sdk-go-v2\// },
  { name: "Go v1", userAgent: /\baws-sdk-go\/1/ },
  { name: "Ruby", userAgent: /\baws-sdk-ruby/ },
  { name: "Rust", userAgent: /\baws-sdk-rust\// },
  { name: ".NET", userAgent: /\baws-sdk-dotnet/ },
] as const;

export type SdkName = (typeof sdks)[number]["name"];

/** Returns the SDK of a RequestRecord's `client`, or undefined if it is another one. */
export function sdkOf(client: string): SdkName | undefined {
  return sdks.find(({ userAgent }) => userAgent.test(client))?.name;
}

/** Returns sentences on how to end each call, with its retries, within the limit. `client` contains a user agent. */
export function sdkDeadlineFix(client: string, limitMs: number): string {
  return deadlineFixOf(sdkOf(client), limitMs);
}

/** Does the same for an SDK that is known by its name. */
export function deadlineFixOf(sdk: SdkName | undefined, limitMs: number): string {
  const ms = Math.floor(limitMs * 0.3);
  if (sdk === "boto3") {
    return `In boto3, pass \`config=Config(connect_timeout=${ms / 1000}, read_timeout=${ms / 1000}, ` +
      'retries={"mode": "legacy", "total_max_attempts": 2})` to the client or resource.';
  }
  if (sdk === "JavaScript") {
    return "In the SDK for JavaScript v3, create the client with the timeouts `{ maxAttempts: 2, requestHandler: " +
      `{ requestTimeout: ${ms}, throwOnRequestTimeout: true, socketTimeout: ${ms} } }\`.`;
  }
  return `Give each DynamoDB call a timeout of ${limitMs} ms that includes its retries.`;
}
