// The bar of a table's partitions by their ranges of hashes. It has the same size with any number of partitions.
import type { LocatedPartition } from "@azimuth/operator/locate/key-location.ts";
import type { Ranges } from "../../src/tour/replay.ts";
import { bytesText, plural } from "../words.ts";
import { shareOf, splitLines, withShares } from "./hash-ranges.ts";
import "./locate.css";

/** The shares of the bar from which a partition has room for its number, its name and its size. */
const numberedMin = 0.025;
const namedMin = 0.11;
const describedMin = 0.16;
/** The number of partitions up to which those without that room have their sizes below the bar. */
const listedMax = 8;
/** The number of partitions up to which each has a border. */
const borderedMax = 100;

/** Returns the CSS colour of a node's zone. */
export type AccentOf = (node: string | null) => string;

interface RangeBarProps {
  readonly ranges: Ranges;
  readonly accentOf: AccentOf;
  /** The partitions that would move to a new node. */
  readonly moved?: ReadonlySet<number>;
  /** The text that replaces the size of the key's partition. */
  readonly excess?: string | undefined;
  readonly hidesSizes?: boolean | undefined;
  /** The label of the key. */
  readonly mark?: string;
}

export function RangeBar({ ranges, accentOf, moved, excess, hidesSizes = false, mark = "key" }: RangeBarProps) {
  const { hash, partition: own, holders, partitions } = ranges;
  const placed = withShares(partitions).map((range) => {
    const ownExcess = range.partition === own.partition ? excess : undefined;
    const accent = ownExcess === undefined ? accentOf(range.leader) : "var(--bad)";
    return { ...range, width: range.last - range.first, size: ownExcess ?? sizeOf(range), accent };
  });
  const narrow = partitions.length > listedMax || hidesSizes ? [] : placed.filter(({ width }) => width < describedMin);
  // A bar with widened partitions is not to scale.
  const isToScale = partitions.every(({ keyRange }) => keyRange === undefined);
  const [start, end] = [own.partition, holders.at(-1)].map((one) => placed.find(({ partition }) => partition === one));
  const keyShare = isToScale || !start || !end ? shareOf(hash ?? "0") : (start.last + end.first) / 2;
  return (
    <div class="hash-range">
      {hash !== null && <b style={{ left: percent(keyShare) }}>{mark}</b>}
      <div class={partitions.length > borderedMax ? "bar dense" : "bar"}>
        {placed.map((range) => (
          <span
            key={range.partition}
            class={`${holders.includes(range.partition) ? "own" : ""} ${moved?.has(range.partition) ? "moved" : ""}`}
            style={{ "--accent": range.accent, left: percent(range.first), width: percent(range.width) }}
            title={titleOf(range)}
          >
            <RangeLabel partition={range.partition} width={range.width} size={hidesSizes ? undefined : range.size} />
          </span>
        ))}
      </div>
      <p class="quiet">
        {["hash 0000…", ...(isToScale ? ["4000…", "8000…", "c000…"] : []), "ffff…"].map((text) => (
          <code key={text}>{text}</code>
        ))}
      </p>
      {narrow.length > 0 && <p>{narrow.map(({ partition, size }) => `Partition ${partition}: ${size}.`).join(" ")}</p>}
    </div>
  );
}

function sizeOf({ items, bytes }: LocatedPartition): string {
  return items === null ? "no response" : `${plural(items, "item")}, ${bytesText(bytes)}`;
}

function percent(share: number): string {
  return `${(share * 100).toFixed(3)}%`;
}

function titleOf(range: LocatedPartition & { readonly size: string }): string {
  const { partition, firstToken, lastToken, size, leader } = range;
  const hashes = `${firstToken.slice(0, 16)} to ${lastToken.slice(0, 16)}`;
  return `Partition ${partition}: ${hashes}, ${size}, leader ${leader ?? "none"}${splitLines(range)}`;
}

interface RangeLabelProps {
  readonly partition: number;
  readonly width: number;
  readonly size: string | undefined;
}

function RangeLabel({ partition, width, size }: RangeLabelProps) {
  if (width < numberedMin) return null;
  return width < namedMin ? (
    <>
      <small>partition </small>
      <strong>{partition}</strong>
    </>
  ) : (
    <>
      <strong>
        <i>partition </i>
        {partition}
      </strong>
      {width >= describedMin && size !== undefined && <i>{size}</i>}
    </>
  );
}
