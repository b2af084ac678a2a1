// Reads the command line of a process, by which a recorded process ID is told from one that the system has reused.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";

/** Returns the command line of a process, or "" if it does not exist or is a zombie. */
export function commandLineOf(pid: number): string {
  const path = `/proc/${pid}/cmdline`;
  if (existsSync("/proc/self/cmdline")) return existsSync(path) ? readFileSync(path, "utf8").split("\0").join(" ") : "";
  const query = `(Get-CimInstance Win32_Process -Filter 'ProcessId=${pid}').CommandLine`;
  const [command, ...words] =
    process.platform === "win32"
      ? ["powershell.exe", "-NoProfile", "-Command", query]
      : ["ps", "-ww", "-o", "command=", "-p", String(pid)];
  // Windows puts quotes around arguments that contain spaces.
  return (spawnSync(command, words, { encoding: "utf8", windowsHide: true }).stdout ?? "").replaceAll('"', "");
}
