// The shop's DynamoDB calls. Each write is idempotent, so the SDK may retry it.
import { DynamoDB } from "@aws-sdk/client-dynamodb";

export const TableName = "Shop";

/** Every call goes through `breaker`. */
export function createStore(breaker) {
  const db = new DynamoDB({
    // Without throwOnRequestTimeout, the SDK only logs a warning and keeps waiting.
    requestHandler: { connectionTimeout: 1000, requestTimeout: 1000, throwOnRequestTimeout: true },
  });
  const get = async (id) =>
    (await breaker(() => db.getItem({ TableName, Key: { id: { S: id } }, ConsistentRead: true }))).Item;
  return {
    listProducts: async () => (await get("catalog"))?.products.SS ?? [],
    putOrder: (id, { item }) =>
      breaker(() => db.putItem({ TableName, Item: { id: { S: `order ${id}` }, item: { S: item } } })),
    async getOrder(id) {
      const order = await get(`order ${id}`);
      return order && { id, item: order.item.S };
    },
  };
}
