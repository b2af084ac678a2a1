// Keeps the storage nodes from filling their disks. A node whose disk is full exits, since a failed write is fatal, and
// without a majority of nodes nothing can be read, or deleted to free space. So a reserve is kept:
//
//  enough   all writes are accepted
//   short    less than the reserve is free: new data from clients is rejected
//   spent    less than half of the base reserve is free: acknowledged changes for indexes wait, too
//
// Reads, deletions, and the commits and aborts of transactions continue to the last byte.
//
// An entry needs a majority of its partition's replicas, whichever of them leads. So a leader rejects writes when too
// few of their nodes have space, and not for its own disk alone: one full disk is like one lost node, and stops no
// writes. That node uses its reserve for as long as it lasts. Nodes that are short of space keep notifying all others
// until they have space again.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { listText } from "@azimuth/foundation/text/words.ts";
import type { Growth } from "@azimuth/partition/writes/write-task.ts";
import { nodeOfReplica, type GroupStatus } from "@azimuth/replication/host-api.ts";
import type { Disk, DiskSpace } from "@azimuth/storage/disk.ts";

/**
 * The topic of a SpaceNotice, a one-way message between nodes. The topic and the member `room` are part of the wire
 * format.
 */
export const spaceTopic = "disk-room";

export type SpaceLevel = "enough" | "short" | "spent";

export interface SpaceNotice {
  readonly node: number;
  readonly room: SpaceLevel;
}

export interface DiskStatus extends DiskSpace {
  readonly reserveBytes: number;
  readonly room: SpaceLevel;
}

export interface DiskGuardDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly disk: Disk;
  /** Number of this node. */
  readonly node: number;
  nameOf(node: number): string | undefined;
  status(group: number): Pick<GroupStatus, "config" | "progress"> | undefined;
  /** Returns the nodes that have sent a message within an election timeout. */
  heardNodes(): readonly number[];
  /** Returns the size of this node's replicas. */
  dataBytes(): number;
  /** Called with the status after each measurement. */
  measured(status: DiskStatus | undefined): void;
  /** Sends a notice to all other nodes. */
  broadcast(notice: SpaceNotice): void;
}

export interface DiskGuard {
  start(): void;
  stop(): void;
  received(notice: SpaceNotice): void;
  /** Returns why a partition that this node leads may not grow now; undefined if it may. */
  rejection(group: number, growth: Growth): string | undefined;
  /** Returns undefined while the free space is unknown. */
  status(): DiskStatus | undefined;
  /** The free bytes above the reserve at the last measurement, at least 0; undefined while they are unknown. */
  readonly spareBytes: number | undefined;
}

const megabyte = 2 ** 20;
const pollPeriodMs = 1000;
const pollPeriodMsMin = 50;
/** The fastest rate at which a disk is assumed to fill, which determines when to measure next. */
const fastestBytesPerMs = megabyte / 4;
/** How long another node's notice stays valid. */
const noticeLastsMs = 5 * pollPeriodMs;
/** The share of the base reserve that must also be free to return to "enough", so that the level does not flap. */
const hysteresisShare = 0.5;
/** The usual size of RocksDB's largest compactions: a file of 64 MB, and the ten or so below it. */
const compactionBytesMax = 768 * megabyte;
/** The replicas of a partition get the same writes, so their nodes compact at the same time. */
const compactingNodesMax = 3;

/**
 * Returns the reserve of a disk on which this node stores `dataBytes`. A compaction writes a copy of its input before
 * it deletes that. Whatever else is on the disk may be other nodes, which need the same space.
 */
export function reserveOf(disk: DiskSpace, dataBytes: number): number {
  const nodes = Math.min(compactingNodesMax, Math.max(1, (disk.totalBytes - disk.freeBytes) / Math.max(1, dataBytes)));
  const forCompactions = Math.round(nodes * Math.min(dataBytes, compactionBytesMax));
  return Math.min(baseReserveOf(disk) + forCompactions, disk.totalBytes / 2);
}

/**
 * Returns the reserve of a node without data. It may suddenly need about 70 MB more, when RocksDB flushes its memtable
 * and starts a new log, and a local cluster's three nodes do so together. Small disks get a smaller reserve.
 */
function baseReserveOf({ totalBytes }: DiskSpace): number {
  return Math.min(256 * megabyte, totalBytes / (totalBytes < 256 * megabyte ? 8 : 4));
}

export function createDiskGuard(deps: DiskGuardDeps): DiskGuard {
  const { clock, log, disk, node: self } = deps;
  /** Nodes without enough space, and when their notices expire. */
  const shortNodes = new Map<number, { readonly room: SpaceLevel; readonly until: number }>();
  let latest: DiskStatus | undefined;
  let timer: Timer | undefined;
  let isMeasuring = false;
  let isStopped = false;

  const poll = (): void => {
    if (isMeasuring || isStopped) return;
    timer?.cancel();
    isMeasuring = true;
    disk.measure((spaces) => {
      isMeasuring = false;
      if (isStopped) return;
      const before = latest?.room ?? "enough";
      latest = statusOf(spaces, before, deps.dataBytes());
      const room = latest?.room ?? "enough";
      if (room !== before) logChange(log, before, room, latest);
      if (room !== "enough" || before !== "enough") deps.broadcast({ node: self, room });
      deps.measured(latest);
      timer = clock.after(pauseAfter(latest), poll);
    });
  };

  const spaceOf = (node: number): SpaceLevel => {
    if (node === self) return latest?.room ?? "enough";
    const lastNotice = shortNodes.get(node);
    if (lastNotice === undefined || lastNotice.until > clock.now()) return lastNotice?.room ?? "enough";
    shortNodes.delete(node);
    return "enough";
  };

  return {
    start: poll,
    stop() {
      isStopped = true;
      timer?.cancel();
    },
    received({ node, room }) {
      const before = spaceOf(node);
      if (room === "enough") shortNodes.delete(node);
      else shortNodes.set(node, { room, until: clock.now() + noticeLastsMs });
      // The other node may share this node's disk.
      if (room !== before) poll();
    },
    rejection(group, growth) {
      if (shortNodes.size === 0 && spaceOf(self) === "enough") return undefined;
      const status = deps.status(group);
      if (status === undefined) return undefined;
      const {
        config: { voters },
        progress,
      } = status;
      const full = voters.filter((replica) => mustWait(spaceOf(nodeOfReplica(replica)), growth));
      // The leader of an idle group does not notice that a follower has gone.
      const heard = deps.heardNodes();
      const silent = progress
        .filter(({ replica, active, isAwaited }) => !isAwaited && !(active && heard.includes(nodeOfReplica(replica))))
        .map(({ replica }) => replica);
      const available = voters.filter((replica) => !full.includes(replica) && !silent.includes(replica));
      if (full.length === 0 || available.length * 2 > voters.length) return undefined;
      return reasonFor(full.map(nodeOfReplica).map((node) => deps.nameOf(node) ?? `node ${node}`));
    },
    status: () => latest,
    get spareBytes() {
      return latest === undefined ? undefined : Math.max(0, latest.freeBytes - latest.reserveBytes);
    },
  };
}

/** Returns the reason for the client's error message. */
function reasonFor(names: readonly string[]): string {
  const disks = names.length === 1 ? `the disk of ${names[0]} has` : `the disks of ${listText(names.toSorted())} have`;
  return `${disks} no space for new data; reads and deletions still work`;
}

/** Returns the status of the disk that is closest to its reserve. */
function statusOf(spaces: readonly DiskSpace[], before: SpaceLevel, dataBytes: number): DiskStatus | undefined {
  const share = (disk: DiskSpace): number => disk.freeBytes / reserveOf(disk, dataBytes);
  const [tightest] = spaces.toSorted((left, right) => share(left) - share(right));
  if (tightest === undefined) return undefined;
  const reserveBytes = reserveOf(tightest, dataBytes);
  const baseBytes = baseReserveOf(tightest);
  const { freeBytes } = tightest;
  const isShort = freeBytes < reserveBytes + (before === "enough" ? 0 : baseBytes * hysteresisShare);
  const room = freeBytes < baseBytes / 2 ? "spent" : isShort ? "short" : "enough";
  return { ...tightest, reserveBytes, room };
}

function mustWait(room: SpaceLevel, growth: Growth): boolean {
  return room === "spent" || (room === "short" && growth === "new");
}

/** Returns the pause until the next measurement, which is shorter when the reserve may be reached soon. */
function pauseAfter(status: DiskStatus | undefined): number {
  if (status === undefined || status.room !== "enough") return pollPeriodMs;
  const untilReached = (status.freeBytes - status.reserveBytes) / fastestBytesPerMs;
  return Math.min(pollPeriodMs, Math.max(pollPeriodMsMin, untilReached));
}

function logChange(log: Logger, before: SpaceLevel, room: SpaceLevel, status: DiskStatus | undefined): void {
  if (before !== "enough" && room !== "enough") return;
  const inMegabytes = (bytes: number): number => Math.floor(bytes / megabyte);
  const fields =
    status === undefined ? {} : { freeMb: inMegabytes(status.freeBytes), reserveMb: inMegabytes(status.reserveBytes) };
  if (room === "enough") log.info("the disk has space again", fields);
  else log.warn("the disk is nearly full: writes that add data are rejected unless most replicas have space", fields);
}
