// Makes a checkout runnable before each npm command: checks the version of Node, and installs the dependencies that the
// command needs. It is plain CommonJS without dependencies, so that an older Node gets as far as the check.
"use strict";
const { join } = require("node:path");
const { requireNode } = require("../packages/cli/bin/require-node.cjs");

requireNode();
const { installDependencies } = require("./install-dependencies.cjs");

const command = process.env.npm_lifecycle_event;
const development = ["test", "check", "format", "sim", "mutate", "bench", "release"].includes(command);
installDependencies(join(__dirname, ".."), { development });
