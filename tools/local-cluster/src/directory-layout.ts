// Lists the files that a local cluster creates in its directory, and deletes them. The directory may also have files
// of the user's, at any depth and with similar names; those stay. A new kind of file needs a rule here.
import { X509Certificate } from "node:crypto";
import { existsSync, readdirSync, rmSync } from "node:fs";
import { basename, dirname, join, sep } from "node:path";
import { draftName, entryAt, recordsFolderName, recordsIgnoreText } from "@azimuth/foundation/disk/real-own-files.ts";
import {
  isFolder,
  removeIfEmpty,
  removeOwnEntries,
  startOfFile,
  type Rule,
} from "@azimuth/foundation/disk/real-own-folders.ts";
import { isLockFile } from "./directory-lock.ts";
import { ignoresAll, isOwnIgnoreFile } from "./ignore-files.ts";
import { readLastPlan, removeCredentials } from "./local-files.ts";
import { agentName, archiveFolder, archivePath } from "./local-plan.ts";

const region = /^[a-z]{2}(-[a-z]+)+-\d+$/;
const processName = /(agent(-[a-z]{2}(-[a-z]+)+-\d+)?|console|gateway|(node|router)-\d+)/.source;
const uuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;
const logStart = /^(\{"timestamp":"[^"]+","level":"\w+","message":.*"process":|$)/;
const ignoreFile: Rule = { name: /^\.gitignore$/, isOwn: isOwnIgnoreFile };

const inDatabase: readonly Rule[] = [
  {
    name: /^(\d+\.(sst|log|blob|dbtmp)|(MANIFEST|OPTIONS)-\d+(\.dbtmp)?|CURRENT|IDENTITY|SESSION_ID|LOCK|LOG(\..+)?)$/,
  },
];
const inNode: readonly Rule[] = [
  {
    name: /^rocksdb(-encrypted|-copied)?$/,
    inside: [...inDatabase, { name: /^damaged-\d+$/, inside: inDatabase }],
    followsLink: true,
  },
  {
    name: /^log$/,
    inside: [{ name: /^(log-(\d{12}|clean-close)|(identity|map|map-changes|replicas|copy-sources)\.json)(\.|$)/ }],
    followsLink: true,
  },
  { name: /^(data-key(\.new)?|rocksdb-damaged|node-removed)$/ },
  ignoreFile,
];
const nodes: Rule = { name: /^node-\d+$/, inside: inNode, followsLink: true };

const numbered: Rule = { name: /^(\d+-[\w.-]+|whole-\d+)$/ };
const inPartition: readonly Rule[] = [
  { name: /^changes$/, inside: [numbered] },
  { name: /^items$/, inside: [{ name: /^\d+-[\w.-]+$/, inside: [numbered] }] },
];
const trailFile: Rule = { name: /^\d{12}_CloudTrail_.*_\d{8}T\d{4}Z_\d+-[\da-f]{8}\.json\.gz$/ };
const trailDays: Rule = {
  name: /^\d{4}$/,
  inside: [{ name: /^\d\d$/, inside: [{ name: /^\d\d$/, inside: [trailFile] }] }],
};
/** The files that the user has exported to the archive's bucket, or had a trail deliver there, are the user's. */
const archive: Rule = {
  name: /^archive$/,
  inside: [
    {
      name: uuid,
      inside: [
        { name: /^\d{10}$/, inside: inPartition },
        { name: /^descriptions$/, inside: [numbered] },
      ],
    },
    { name: /^(owners|\.azimuth-unfinished)$/, inside: [{ name: uuid }] },
    { name: /^trail$/, inside: [{ name: /^(management|data)$/, inside: [trailDays] }] },
    { name: /^metrics$/, inside: [{ name: /^[\da-f]{16}$/, inside: [{ name: /^\d+-[\w.-]+\.json$/ }] }] },
  ],
};

const history: Rule = {
  name: /^history$/,
  inside: [{ name: /^(timeline|incident|(drill|debrief|experiment)-[\w-]+)\.json(\.new)?$/, isOwn: isHistoryFile }],
  followsLink: true,
};

const pidFile: Rule = {
  name: new RegExp(`^${processName}\\.pid$`),
  isOwn: (path) => /^\d*\n?$/.test(startOfFile(path) ?? "-"),
};
const pids: Rule = { name: /^pids$/, inside: [pidFile, { name: region, inside: [pidFile] }] };

/** Deletes the cluster's files, and the directory if it is then empty. Returns the paths of any other files in it. */
export function deleteLocalCluster(directory: string): readonly string[] {
  const log = logRuleOf(directory);
  removeCredentials(directory);
  const kept = removeOwnEntries(directory, [
    nodes,
    archive,
    { name: region, inside: [nodes, archive] },
    { name: /^logs$/, inside: [log, { name: region, inside: [log] }], followsLink: true },
    pids,
    { name: /^tls(\.new-\w{6})?$/, inside: [{ name: /\.pem$/, isOwn: isOfOwnAuthority }, ignoreFile] },
    { name: /^(key-reference(\.new)?|(declared|applied)-tables\.json(\.new)?|creating-tables)$/ },
    { name: /^lock-\d+$/, isOwn: isLockFile },
    { name: draftName },
    // The plan goes last, so that an interrupted reset can be repeated.
    { name: /^cluster\.json(\.new)?$/ },
  ]);
  const records = join(directory, recordsFolderName);
  removeOwnEntries(records, [{ name: /^credentials$/, isOwn: (path) => startOfFile(path) === "" }, history]);
  if (existsSync(records) && readdirSync(records).length === 1) {
    removeOwnEntries(records, [{ name: /^\.gitignore$/, isOwn: (path) => startOfFile(path) === recordsIgnoreText }]);
    removeIfEmpty(records);
  }
  const mark = join(directory, ".gitignore");
  const isOwnMark = isOwnIgnoreFile(mark);
  if (isOwnMark && !needsMark(directory, kept)) rmSync(mark);
  removeIfEmpty(directory);
  return kept.filter((path) => !(path === ".gitignore" && isOwnMark) && entryAt(join(directory, path)));
}

/** Deletes what is left on disk of the data of an in-memory cluster that has stopped. */
export function forgetInMemoryData(directory: string): void {
  removeCredentials(directory);
  removeOwnEntries(directory, [archive, { name: region, inside: [archive] }]);
}

export function forgetPids(directory: string): void {
  removeOwnEntries(directory, [pids]);
}

export function removeNodeFolder(folder: string): void {
  removeOwnEntries(folder, inNode);
  removeIfEmpty(folder);
}

/** Returns whether a reset would delete backups or data for point-in-time recovery. It leaves a linked archive. */
export function hasArchives(directory: string): boolean {
  return ["", ...readdirSync(directory).filter((name) => region.test(name) && isFolder(join(directory, name)))]
    .map((name) => archivePath(directory, name))
    .some((folder) => entryAt(folder)?.isDirectory() === true && readdirSync(folder).some((name) => uuid.test(name)));
}

/**
 * Git must not begin to see the key of the user's own certificates. Files that are left in the folders of a cluster
 * that had the directory to itself, such as an export in its archive, must not keep the next cluster out.
 */
function needsMark(directory: string, kept: readonly string[]): boolean {
  if (kept.some((path) => path.startsWith(`tls${sep}`))) return true;
  return ignoresAll(directory) && kept.some((path) => path.includes(sep) || path === archiveFolder);
}

/** A log may begin with the output of a crash. In a project's own folder, it may begin with the user's lines. */
function logRuleOf(directory: string): Rule {
  const { processes = [], regionAgents = [] } = (ignoresAll(directory) && readLastPlan(directory)) || {};
  const names = [
    agentName,
    ...[...processes, ...regionAgents.flatMap((agent) => agent.processes)].map(({ name }) => name),
  ];
  const planned = new Set(processes.length === 0 ? [] : names.map((name) => join(directory, "logs", `${name}.log`)));
  return {
    name: new RegExp(`^${processName}\\.log(\\.1)?$`),
    isOwn: (path) => planned.has(path.replace(/\.1$/, "")) || logStart.test(startOfFile(path) ?? "-"),
  };
}

/** The file may be encrypted, or empty after a power cut. */
function isHistoryFile(path: string): boolean {
  return /^(\{"version":\d+,"number":|AZE1|\0|$)/.test(startOfFile(path) ?? "-");
}

/** Returns whether the file is the generated authority, its key, or a certificate that it has issued. */
function isOfOwnAuthority(path: string): boolean {
  const certificate = basename(path) === "authority-key.pem" ? join(dirname(path), "authority.pem") : path;
  try {
    return /^CN=Azimuth [\da-f]+$/.test(new X509Certificate(startOfFile(certificate) ?? "").issuer);
  } catch {
    // An interrupted start leaves a draft without a certificate, and a power cut an empty one.
    return basename(path).startsWith("authority") && !startOfFile(certificate);
  }
}
