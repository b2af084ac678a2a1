// A lock that serializes installs in a checkout, because two npm processes that write to one node_modules corrupt it.
// The lock is a file with its holder's pid. If the holder has died, the next command removes the file. That removal is
// itself exclusive, or a slower command would remove the new lock of a faster one.
"use strict";
const { existsSync, mkdirSync, readFileSync, rmdirSync, statSync, unlinkSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");

const pollMs = 100;
/** The time after which an empty lock file is stale: its process died before it wrote its pid. */
const writingMs = 2_000;

/** Calls `work` while holding the lock, and returns its result. `say` receives a message if it has to wait. */
function withInstallLock(root, say, work) {
  const lock = join(root, ".installing");
  let announced = false;
  while (!take(lock)) {
    const holder = holderOf(lock);
    if (holder === undefined) removeStale(lock);
    else if (!announced && holder !== "") {
      say(`process ${holder} is installing dependencies here; waiting for it`);
      announced = true;
    }
    sleep(pollMs);
  }
  const release = () => existsSync(lock) && unlinkSync(lock);
  // Release the lock even if `work` exits the process.
  process.once("exit", release);
  try {
    return work();
  } finally {
    process.removeListener("exit", release);
    release();
  }
}

function take(lock) {
  try {
    writeFileSync(lock, `${process.pid} ${commandLineOf(process.pid)}`, { flag: "wx" });
    return true;
  } catch (error) {
    // A process that cannot write here needs no lock.
    return error.code !== "EEXIST";
  }
}

/** Returns the pid of the lock's holder, "" while the holder is writing it, or undefined if the lock is free. */
function holderOf(lock) {
  try {
    const text = readFileSync(lock, "utf8");
    if (text === "") return Date.now() - statSync(lock).mtimeMs > writingMs ? undefined : "";
    const [pid] = text.split(" ", 1);
    return isAlive(Number(pid)) && commandLineOf(pid) === text.slice(pid.length + 1) ? pid : undefined;
  } catch (error) {
    if (error.code === "ENOENT") return "";
    throw error;
  }
}

function removeStale(lock) {
  const guard = `${lock}-left`;
  try {
    mkdirSync(guard);
  } catch (error) {
    if (error.code === "EEXIST") return;
    throw error;
  }
  try {
    if (holderOf(lock) === undefined) unlinkSync(lock);
  } finally {
    rmdirSync(guard);
  }
}

function isAlive(pid) {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error.code === "EPERM";
  }
}

/** Returns a process's command line, if the system exposes it as a file. It is used to detect a reused pid. */
function commandLineOf(pid) {
  const path = `/proc/${pid}/cmdline`;
  return existsSync(path) ? readFileSync(path, "utf8").split("\0").join(" ") : "";
}

function sleep(ms) {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

module.exports = { withInstallLock };
