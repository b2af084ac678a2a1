// Formats a size for people, so that the status, the events and the messages show the same size in the same way.
// The units are those of DynamoDB's quotas and of options such as --partition-mb, which are powers of 1,024.

const units = ["B", "KB", "MB", "GB", "TB"];

/** Returns a text such as "900 B", "64 MB" or "10.1 GB". It avoids Intl, whose first use stalls the event loop. */
export function bytesText(bytes: number): string {
  let power = 0;
  let value = Math.round(bytes);
  while (value >= 1024 && power < units.length - 1) {
    power += 1;
    value = Math.round((10 * bytes) / 1024 ** power) / 10;
  }
  return `${value} ${units[power]}`;
}
