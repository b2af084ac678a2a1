// Computes the cost of traffic and storage on DynamoDB, by the dated prices in prices.json. Free tiers, backups,
// streams and global tables are left out.
import prices from "./prices.json" with { type: "json" };

export type TableClass = keyof typeof prices.classes;

export interface Units {
  readonly readUnits: number;
  readonly writeUnits: number;
}

interface Stored {
  readonly bytes: number;
  readonly items: number;
}

export const tableClasses = Object.keys(prices.classes) as readonly TableClass[];
export const priceList = { date: prices.date, region: prices.region, currency: prices.currency, source: prices.source };

/** The length of a month in DynamoDB's own pricing examples. */
export const hoursPerMonth = 730;
/** Auto scaling's usual target utilization, which leaves headroom for the next rise. */
const usedPercent = 70;
const bytesPerGb = 2 ** 30;
/** The overhead that DynamoDB adds to each item's size for storage (developer guide, "Item sizes and formats"). */
const bytesPerItem = 100;

/** Returns the cost of on-demand request units, in dollars. */
export function onDemandCost({ readUnits, writeUnits }: Units, tableClass: TableClass): number {
  const { readPerMillion, writePerMillion } = prices.classes[tableClass];
  return (readUnits * readPerMillion + writeUnits * writePerMillion) / 1_000_000;
}

/** Returns the cost of provisioned capacity for `hours`, in dollars. DynamoDB charges every started hour. */
export function provisionedCost({ readUnits, writeUnits }: Units, hours: number, tableClass: TableClass): number {
  const { readUnitHour, writeUnitHour } = prices.classes[tableClass];
  return Math.ceil(hours) * (readUnits * readUnitHour + writeUnits * writeUnitHour);
}

/** Returns the storage cost of one month, in dollars. */
export function storageCost({ bytes, items }: Stored, tableClass: TableClass): number {
  return ((bytes + items * bytesPerItem) / bytesPerGb) * prices.classes[tableClass].storageGbMonth;
}

/** Returns the capacity to provision for a rate in units per second. */
export function capacityFor({ readUnits, writeUnits }: Units): Units {
  const unitsFor = (perSecond: number): number => Math.max(1, Math.ceil((perSecond * 100) / usedPercent));
  return { readUnits: unitsFor(readUnits), writeUnits: unitsFor(writeUnits) };
}
