// The application under test. The table's name labels a request, and a comment marks each line that a test expects.
const { DynamoDBClient, GetItemCommand } = require("@aws-sdk/client-dynamodb");

const client = new DynamoDBClient({});

exports.read = async function read(label) {
  await Promise.resolve();
  await client.send(new GetItemCommand({ TableName: label, Key: {} })); // call site
};
