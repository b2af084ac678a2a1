// Fails a test file whose top-level `after` hook never settles. Node would pass the file as soon as the event loop is
// empty, and skip the hooks that follow. Such a hook of a test or a suite runs into the file's timeout instead.
// The root test has no body, so it is only running while its `after` hooks are.
"use strict";
const { subscribe } = require("node:diagnostics_channel");

let runningRoots = 0;

subscribe("tracing:node.test:start", ({ name }) => void (runningRoots += Number(name === "<root>")));
subscribe("tracing:node.test:end", ({ name }) => void (runningRoots -= Number(name === "<root>")));

process.on("beforeExit", () => {
  if (runningRoots === 0) return;
  runningRoots = 0;
  process.stderr.write("An `after` hook of the file never settled, although the event loop is empty.\n");
  process.exitCode = 1;
});
