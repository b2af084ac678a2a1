// Makes calls with the SDK v2 and with Dynamoose. Each line ends with the label of its call.
const DynamoDB = require("aws-sdk/clients/dynamodb");
const dynamoose = require("dynamoose");

const client = new DynamoDB.DocumentClient({ endpoint: process.env.AWS_ENDPOINT_URL });
const Order = dynamoose.model("orm", { id: String }, { create: false, waitForActive: false });

async function main() {
  await client.scan({ TableName: "retried" }).promise(); // retried
  await Order.get("1"); // orm
}

void main();
