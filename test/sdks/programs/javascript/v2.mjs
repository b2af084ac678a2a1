// The program that ../../sdks.ts describes, with the SDK for JavaScript v2.
import DynamoDB from "aws-sdk/clients/dynamodb.js";
import AWS from "aws-sdk/global.js";

const [mode, endpoint, profile] = process.argv.slice(2);
const client = new DynamoDB({
  ...(endpoint && { endpoint }),
  ...(profile && { credentials: new AWS.SharedIniFileCredentials({ profile }) }),
});
try {
  await client.putItem({ TableName: "Orders", Item: { id: { S: "order-1" } } }).promise();
} catch (error) {
  if (mode === "right") throw error;
}
