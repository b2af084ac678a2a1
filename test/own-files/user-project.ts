// A temporary project with files of its own, in which a test runs commands and then looks for changes to those files.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { ClusterStatus } from "@azimuth/operator/cluster-status.ts";
import { freePorts } from "../../scripts/bench/processes.ts";
import { untilReplicated } from "../until-replicated.ts";

export const kinds = ["file", "link", "dangling link", "folder"] as const;

export class UserProject {
  readonly folder = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), "azimuth-own-")));
  readonly #stateByPath = new Map<string, string>();

  at(path: string): string {
    return join(this.folder, path);
  }

  run(...words: readonly string[]): { status: number | null; output: string } {
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [join(import.meta.dirname, "azimuth.ts"), ...words],
      {
        cwd: this.folder,
        encoding: "utf8",
        timeout: 300_000,
      },
    );
    return { status, output: `${stdout}${stderr}` };
  }

  succeed(...words: readonly string[]): string {
    const { status, output } = this.run(...words);
    assert.equal(status, 0, `azimuth ${words.join(" ")}\n${output}`);
    return output;
  }

  async start(...words: readonly string[]): Promise<string> {
    const [port, consolePort] = await freePorts(2);
    return this.succeed("start", "--port", `${port}`, "--console-port", `${consolePort}`, ...words);
  }

  untilReplicated(): Promise<void> {
    const readStatus = () => JSON.parse(this.succeed("status", "--json")) as ClusterStatus;
    return untilReplicated(readStatus, { pollMs: 250, limitMs: 120_000 });
  }

  /** Adds an entry of the user's. Returns the paths that it consists of. */
  plant(path: string, kind: (typeof kinds)[number] = "file", text = `The project's own ${path}\n`): readonly string[] {
    fs.mkdirSync(dirname(this.at(path)), { recursive: true });
    if (kind === "folder") return this.plant(join(path, "inner.txt"));
    const target = `linked/${path.replaceAll("/", "-")}`;
    if (kind === "file") fs.writeFileSync(this.at(path), text);
    else fs.symlinkSync(this.at(target), this.at(path));
    fs.mkdirSync(this.at("linked"), { recursive: true });
    if (kind === "link") fs.writeFileSync(this.at(target), text);
    const paths = kind === "file" ? [path] : [path, target];
    for (const each of paths) this.watch(each);
    return paths;
  }

  watch(path: string): void {
    this.#stateByPath.set(path, this.#stateOf(path));
  }

  remove(paths: readonly string[]): void {
    for (const path of paths) {
      this.#stateByPath.delete(path);
      fs.rmSync(this.at(path), { recursive: true, force: true });
    }
  }

  /** Returns the user's entries that are no longer as they were. */
  changed(): readonly string[] {
    return [...this.#stateByPath].filter(([path, state]) => this.#stateOf(path) !== state).map(([path]) => path);
  }

  /** Lists all files and links, without following any. */
  files(below = ""): readonly string[] {
    return fs
      .readdirSync(this.at(below), { withFileTypes: true })
      .flatMap((entry) => (entry.isDirectory() ? this.files(join(below, entry.name)) : join(below, entry.name)));
  }

  close(): void {
    this.run("stop");
    fs.rmSync(this.folder, { recursive: true, force: true });
  }

  #stateOf(path: string): string {
    const entry = fs.lstatSync(this.at(path), { throwIfNoEntry: false });
    if (entry === undefined) return "missing";
    if (entry.isSymbolicLink()) return `link to ${fs.readlinkSync(this.at(path))}`;
    return entry.isFile() ? `${entry.mode} ${fs.readFileSync(this.at(path), "base64")}` : "folder";
  }
}

const photos = "archive/3f2b8c1e-9d4a-4c6b-8e2f-1a2b3c4d5e6f";
/** The names that a project may have in the same folder as a cluster. */
export const besideCluster: readonly string[] = [
  "users.csv",
  "archive/orders-2025.csv",
  `${photos}/photo.jpg`,
  `${photos}/2025/items/list.txt`,
  "archive/owners/ann.txt",
  "archive/trail/map.gpx",
  "logs/app.log",
  "logs/router-7.log",
  "logs/2025/agent.log",
  "pids/app.pid",
  "tls/server.pem",
  "node-1/notes.txt",
  "node-1/log/app.log",
  "node-17/model.bin",
  "eu-west-1/archive/sales.csv",
];
