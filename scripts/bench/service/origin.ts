// The service behind the load balancers of the benchmark. It responds at once, on the port in PORT.
import { createServer } from "node:http";

createServer((_request, response) => response.end('{"ok":true}')).listen(Number(process.env["PORT"]), "127.0.0.1");
