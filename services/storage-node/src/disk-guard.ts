// Keeps the storage nodes from filling their disks. A node whose disk is full ends, since a write that fails is
// fatal, and without a majority of them nothing can be read any more, nor deleted to make room. So a reserve is left:
//
//   enough   everything goes on
//   short    less than the reserve is left: data that clients add is refused
//   spent    less than half of it: what has been acknowledged, and still has to come to an index, waits too
//
// Reads, deletions, and what ends transactions go on to the last byte.
//
// An entry needs a majority of its partition's replicas, whichever of them leads. So a leader refuses when too few of
// their nodes have room, and not for its own disk alone: one full disk is like one lost node, and stops no writes.
// Its node uses its reserve, as long as that lasts. Nodes that are short of room repeat that to all others until they
// have room again.
import type { Clock, Timer } from "@azimuth/foundation/clock.ts";
import type { Logger } from "@azimuth/foundation/logger.ts";
import { listed } from "@azimuth/cluster/delivery/retry-causes.ts";
import type { Growth } from "@azimuth/partition/writes/write-task.ts";
import { nodeOfReplica, type GroupStatus } from "@azimuth/replication/host-api.ts";
import type { Disk, DiskSpace } from "@azimuth/storage/disk.ts";

/** Topic of the notice that carries a RoomNotice. */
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
  /** Is told what there is after each look. */
  looked(status: DiskStatus | undefined): void;
  /** Tells all other nodes. */
  tell(notice: SpaceNotice): void;
}

export interface DiskGuard {
  start(): void;
  stop(): void;
  heard(notice: SpaceNotice): void;
  /** Why a partition that this node leads may not grow now; undefined: it may. */
  refusal(group: number, growth: Growth): string | undefined;
  /** Undefined while the room is not known. */
  status(): DiskStatus | undefined;
}

const megabyte = 2 ** 20;
const lookPeriodMs = 1000;
const lookPeriodMsMin = 50;
/** No disk is filled faster: as long as more is free, there is no need to look. */
const fastestBytesPerMs = megabyte / 4;
/** What another node has said is forgotten after this time. */
const noticeLastsMs = 5 * lookPeriodMs;
/** Of the reserve, before there is room again: not each file that comes and goes is to change that. */
const enoughAgain = 1.5;

/**
 * However large the disk is, a node may need some 70 MB more all at once, when RocksDB writes down what it holds in
 * memory and begins another log; and a local cluster's three nodes do so together. Small disks have to do with less.
 */
export function reserveOf({ totalBytes }: Pick<DiskSpace, "totalBytes">): number {
  return Math.min(256 * megabyte, totalBytes / (totalBytes < 256 * megabyte ? 8 : 4));
}

export function createDiskGuard(deps: DiskGuardDeps): DiskGuard {
  const { clock, log, disk, node: self } = deps;
  /** Nodes without enough room, and until when that counts. */
  const shortNodes = new Map<number, { readonly room: SpaceLevel; readonly until: number }>();
  let latest: DiskStatus | undefined;
  let timer: Timer | undefined;
  let isMeasuring = false;
  let isStopped = false;

  const look = (): void => {
    if (isMeasuring || isStopped) return;
    timer?.cancel();
    isMeasuring = true;
    disk.measure((rooms) => {
      isMeasuring = false;
      if (isStopped) return;
      const before = latest?.room ?? "enough";
      latest = judge(rooms, before);
      const room = latest?.room ?? "enough";
      if (room !== before) logChange(log, before, room, latest);
      if (room !== "enough" || before !== "enough") deps.tell({ node: self, room });
      deps.looked(latest);
      timer = clock.after(pauseAfter(latest), look);
    });
  };

  const spaceOf = (node: number): SpaceLevel => {
    if (node === self) return latest?.room ?? "enough";
    const told = shortNodes.get(node);
    if (told === undefined || told.until > clock.now()) return told?.room ?? "enough";
    shortNodes.delete(node);
    return "enough";
  };

  return {
    start: look,
    stop() {
      isStopped = true;
      timer?.cancel();
    },
    heard({ node, room }) {
      const before = spaceOf(node);
      if (room === "enough") shortNodes.delete(node);
      else shortNodes.set(node, { room, until: clock.now() + noticeLastsMs });
      // It may be the disk under this node, too.
      if (room !== before) look();
    },
    refusal(group, growth) {
      if (shortNodes.size === 0 && spaceOf(self) === "enough") return undefined;
      const status = deps.status(group);
      if (status === undefined) return undefined;
      const { config: { voters }, progress } = status;
      const full = voters.filter((replica) => mustWait(spaceOf(nodeOfReplica(replica)), growth));
      const silent = progress.filter(({ active }) => !active).map(({ replica }) => replica);
      const able = voters.filter((replica) => !full.includes(replica) && !silent.includes(replica));
      if (full.length === 0 || able.length * 2 > voters.length) return undefined;
      return reasonFor(full.map(nodeOfReplica).map((node) => deps.nameOf(node) ?? `node ${node}`));
    },
    status: () => latest,
  };
}

/** It stands in the client's error message. */
function reasonFor(names: readonly string[]): string {
  const disks = names.length === 1 ? `the disk of ${names[0]} has` : `the disks of ${listed(names.toSorted())} have`;
  return `${disks} no room for new data; reads and deletions go on`;
}

/** By the disk that is closest to its reserve. */
function judge(rooms: readonly DiskSpace[], before: SpaceLevel): DiskStatus | undefined {
  const share = (disk: DiskSpace): number => disk.freeBytes / reserveOf(disk);
  const [tightest] = rooms.toSorted((left, right) => share(left) - share(right));
  if (tightest === undefined) return undefined;
  const reserveBytes = reserveOf(tightest);
  const { freeBytes } = tightest;
  const isShort = freeBytes < reserveBytes * (before === "enough" ? 1 : enoughAgain);
  const room = freeBytes < reserveBytes / 2 ? "spent" : isShort ? "short" : "enough";
  return { ...tightest, reserveBytes, room };
}

function mustWait(room: SpaceLevel, growth: Growth): boolean {
  return room === "spent" || (room === "short" && growth === "new");
}

/** More often when the reserve may be reached soon. */
function pauseAfter(status: DiskStatus | undefined): number {
  if (status === undefined || status.room !== "enough") return lookPeriodMs;
  const untilReached = (status.freeBytes - status.reserveBytes) / fastestBytesPerMs;
  return Math.min(lookPeriodMs, Math.max(lookPeriodMsMin, untilReached));
}

function logChange(log: Logger, before: SpaceLevel, room: SpaceLevel, status: DiskStatus | undefined): void {
  if (before !== "enough" && room !== "enough") return;
  const inMegabytes = (bytes: number): number => Math.floor(bytes / megabyte);
  const fields = status === undefined ? {}
    : { freeMb: inMegabytes(status.freeBytes), reserveMb: inMegabytes(status.reserveBytes) };
  if (room === "enough") log.info("the disk has room again", fields);
  else log.warn("the disk is nearly full: writes that add data are refused unless most replicas have room", fields);
}
