// Finds the emulators that a project uses: moto or a mock of the SDK in the test's process, LocalStack, and the steps
// that start a server.
import { findLines, type LineMatch, type Project } from "./project-files.ts";
import type { Proposal } from "./proposal.ts";

const localStackPort = 4566;
const placesShownMax = 3;

/** The ways to start an emulator. A file is reported under the first one that it matches. */
const starters: readonly { readonly pattern: RegExp; readonly advice: string }[] = [
  {
    pattern: /(Container|DockerImageName|Image:).*dynamodb-local|testcontainers-go\/modules\/dynamodb/,
    advice: "Testcontainers starts DynamoDB Local. Use Azimuth's image there, or skip the container when " +
      "AWS_ENDPOINT_URL_DYNAMODB is set",
  },
  {
    pattern: /DynamoDBEmbedded\.create|ServerRunner\.createServer/,
    advice: "The tests embed DynamoDB Local. Give them an ordinary client for AWS_ENDPOINT_URL_DYNAMODB instead",
  },
  {
    pattern: /preset\W+(@shelf\/jest-dynamodb|jest-dynalite)|(@shelf\/jest-dynamodb|jest-dynalite)\/jest-preset/,
    advice: "A Jest preset manages an emulator and its tables. Remove the preset",
  },
  {
    pattern: /(require\(|from |import )["']jest-dynalite["']|jest-dynalite\/(withDb|environment)/,
    advice: "jest-dynalite starts an emulator and replaces the endpoint variable. Remove these imports and their calls",
  },
  {
    pattern: new RegExp(String.raw`(amazon/|aws-|image:.*/)dynamodb-local|DynamoDBLocal\.jar|\bdynamodb start\b|` +
      String.raw`dynamo_?db_?local\.(spawn|launch)`, "i"),
    advice: "The project starts DynamoDB Local. Skip that step, because Azimuth takes its place",
  },
  {
    pattern: /(?<![\w-]|def )dynalite(\(| --)|ThreadedMotoServer\(|\bmoto_server -/,
    advice: "The project starts dynalite or moto's server. Skip that step, or name the server in `other-services`",
  },
];

/** The ways to replace a DynamoDB client in JavaScript, Python and Java. */
const sdkMocks: readonly RegExp[] = [
  /\b(jest|vi)\.(do)?mock\(\s*["'](aws-sdk(\/clients\/dynamodb)?|@aws-sdk\/(client|lib)-dynamodb)["']/i,
  /\bmockClient\(\s*Dynamo|\.mock\(\s*["']DynamoDB\b/,
  /\bStubber\(|\bpatch\(\s*["']([\w.]+\.)?boto3(\.(client|resource|Session))?["']/,
  /\bmock[(<]\s*(DynamoDb\w*Client|AmazonDynamoDB\w*|DynamoDBMapper)\b/,
];

export function findMoto({ files }: Project): LineMatch | undefined {
  const users = files.filter(({ path, text }) => path.endsWith(".py") && /(from|import) moto\b/.test(text));
  return findLines(users, /\bmock_(?:aws|all|dynamodb)\b/)[0];
}

export function proposeSkippedSteps({ files }: Project): Proposal {
  const remaining = new Set(files);
  const steps: string[] = [];
  for (const { pattern, advice } of starters) {
    const firstOfEachFile = findLines([...remaining], pattern).filter(({ file }) => remaining.delete(file));
    if (firstOfEachFile.length > 0) steps.push(`${advice} (${placesText(firstOfEachFile)}).`);
  }
  return { steps };
}

/** Returns a warning if tests replace the SDK's client, because their calls reach no database. */
export function sdkMockWarning({ files }: Project): string | undefined {
  const tests = files.filter(({ isTest, isSource, mentionsDynamoDb }) => isTest && isSource && mentionsDynamoDb);
  const mocks = tests.flatMap((file) => sdkMocks.flatMap((pattern) => findLines([file], pattern)).slice(0, 1));
  if (mocks.length === 0) return undefined;
  return `The SDK is mocked in ${mocks.length} of the ${tests.length} test files that mention DynamoDB ` +
    `(${placesText(mocks)}). A mocked call does not reach Azimuth, and gets no faults.`;
}

function placesText(matches: readonly LineMatch[]): string {
  const more = matches.length > placesShownMax ? [`${matches.length - placesShownMax} more`] : [];
  return [...matches.slice(0, placesShownMax).map(({ place }) => place), ...more].join(", ");
}

/** Keeps LocalStack for the other services. `clusterPort` is the port that the cluster will take. */
export function proposeLocalStack({ files }: Project, clusterPort: number | undefined): Proposal {
  const [use] = findLines(files, /localstack\/localstack|\blocalstack start\b|localstack\.cloud|localhost:4566/);
  if (use === undefined) return {};
  const published = Number(findLines([use.file], /\b(\d{4,5}):4566\b/)[0]?.value ?? localStackPort);
  const port = published === clusterPort ? published + 1 : published;
  const step = port === published ? `Start LocalStack on port ${port} as before`
    : `Azimuth takes port ${published}, so publish LocalStack as "${port}:${localStackPort}"`;
  return {
    settings: [{ name: "other-services", value: `http://127.0.0.1:${port}`, reason: `${use.place} uses LocalStack.` }],
    steps: [`${step}. If the tests use only DynamoDB, stop LocalStack and remove \`other-services\`.`],
  };
}
