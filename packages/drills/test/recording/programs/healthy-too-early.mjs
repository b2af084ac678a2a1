// Passes its health check seven seconds before it can serve.
import { deadline, isFixed, key, openSdk, serve, TableName } from "./kit.mjs";

const db = await openSdk();
let isLoaded = false;
const loading = new Promise((resolve) => setTimeout(resolve, 7000)).then(() => (isLoaded = true));
if (isFixed) await loading;
serve(async ({ id }) => {
  if (!isLoaded) return 503;
  await db.getItem({ TableName, Key: key(id) }, deadline());
  return { id };
});
