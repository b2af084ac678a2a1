title: A split
choices: [All of them, About half, None]
answer: None
steps:
  - say: One partition, $partition, covers the table's whole ring. A load is about to fill it.
  - { load: reads and writes, perSecond: 50 }
  - { send: put cart = 1, by: Ann }
  - wait: 3000
  - ask: The partition will now be split in two, while the load continues. How many of its items must cross the network for that?
    speed: 0.3
  - split: $partition
  - until: the table has 2 partitions
  - say: The ring has two parts. The split was one entry in the log of $partition. Each replica that applied it shortened its range, and started a replica of the new partition on the items that were on its disk already.
  - wait: 2000
  - { send: get cart strongly, by: Ann }
  - until: Ann gets 1
  - expect: no replica was copied
  - say: Items are stored in the order of their hashes, so a split only moves a boundary. Each half now has its own log, leader and capacity, and can move to other nodes later. Open the verdict to confirm that no write was lost.
