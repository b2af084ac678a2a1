// A user's program that keeps a tool's temporary cluster running. It writes its variables to a file, and then waits for
// the file "done". With PORT it is a service.
import { existsSync, renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";

const { PORT } = process.env;
if (PORT !== undefined) createServer((_request, response) => response.end("served")).listen(PORT, "127.0.0.1");
writeFileSync(`variables-${process.pid}`, JSON.stringify(process.env), { mode: 0o600 });
renameSync(`variables-${process.pid}`, "variables.json");
setInterval(() => existsSync("done") && process.exit(0), 100);
