// Decides whether RocksDB may be asked for a compaction. Once a compaction has run out of space, RocksDB refuses the
// next ones unless twice their input and a memtable fit on the disk, beside the compactions that are running. Its
// refusal has no message, and the binding then dereferences a null pointer, which ends the process.
import type RocksDB from "rocksdb-native";
import type { Disk, DiskSpace } from "../disk.ts";

/** RocksDB divides a compaction into steps of about 1.6 GB. */
const inputBytesMax = 2 * 2 ** 30;
/** Two for the requested compaction, and one for those that are running. */
const inputCopies = 3;

/** Returns false if RocksDB might refuse a compaction. The binding does not tell which files one would read. */
export async function mayCompact(database: RocksDB, disk: Disk, writeBufferBytes: number): Promise<boolean> {
  const property = async (name: string): Promise<number> => Number(await database.getProperty(`rocksdb.${name}`));
  if ((await property("background-errors")) === 0) return true;
  const storedBytes = (await property("live-sst-files-size")) + (await property("cur-size-all-mem-tables"));
  const [space] = await new Promise<readonly DiskSpace[]>((done) => disk.measure(done));
  return (space?.freeBytes ?? 0) >= inputCopies * Math.min(storedBytes, inputBytesMax) + writeBufferBytes;
}
