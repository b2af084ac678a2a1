// The routes with which the page sends requests to DynamoDB. The console signs them (service-access.ts).
import { action, json } from "./route.ts";
import { checkedLater } from "./schemas.ts";

export const tableRoutes = {
  "POST /api/requests": action({
    request: checkedLater<{ readonly operation: string; readonly input: object }>(),
    response: json<Readonly<Record<string, unknown>>>(),
  }),
};
