// Charges a wallet, and refunds it if the order cannot be written. The refund is not idempotent.
import { add, createTable, db, main } from "./shop.mjs";

await main({
  setup: () => Promise.all([createTable("Wallets", { items: [{ id: "ann", amount: 100 }] }), createTable("Orders")]),
  async check() {
    const { Item } = await db.get({ TableName: "Wallets", Key: { id: "ann" }, ConsistentRead: true });
    process.exitCode = Item.amount > 100 ? 1 : 0;
  },
  async wrong() {
    await db.transactWrite({ TransactItems: [{ Update: add("Wallets", "ann", -30) }] });
    await db.put({ TableName: "Orders", Item: { id: "1" } }).catch(async (error) => {
      await db.update(add("Wallets", "ann", 30));
      throw error;
    });
  },
});
