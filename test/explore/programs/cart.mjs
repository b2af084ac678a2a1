// Three workers add a line to one cart. The wrong version loses a line in every run, also without a fault.
import { createTable, db, get, isConditionFailure, main } from "./shop.mjs";

async function addLine(line, checksVersion) {
  for (;;) {
    const { lines, version } = await get("Carts", "cart");
    if (lines.includes(line)) return;
    const guard = { ConditionExpression: "version = :version", ExpressionAttributeValues: { ":version": version } };
    const Item = { id: "cart", lines: [...lines, line], version: version + 1 };
    try {
      return await db.put({ TableName: "Carts", Item, ...(checksVersion ? guard : {}) });
    } catch (error) {
      if (!isConditionFailure(error)) throw error;
    }
  }
}

await main({
  setup: () => createTable("Carts", { items: [{ id: "cart", lines: [], version: 0 }] }),
  wrong: () => Promise.all(["tea", "jam", "rye"].map((line) => addLine(line, false))),
  right: () => Promise.all(["tea", "jam", "rye"].map((line) => addLine(line, true))),
});
