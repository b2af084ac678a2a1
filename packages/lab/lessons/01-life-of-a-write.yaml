title: Life of a write
choices: [One, Two, All three]
answer: Two
steps:
  - say: The table has one partition, $partition, with a replica in each zone. The replica on $A leads (★). Each replica keeps a log of all changes; the three logs are shown below the cluster. (The other boxes hold the table's index and the cluster's map.)
  - fault: { kind: slow-disk, target: $C, ms: 40 }
  - ask: Ann is about to write cart = 1. The disk of $C is slow today. How many disks must have the write before it is acknowledged?
    speed: 0.002
  - { send: put cart = 1, by: Ann, in: $B.zone }
  - until: $A has a new entry
  - wait: 2
  - say: The router hashed the key and forwarded the request to the leader. $A has appended it to its log, so far only in memory. It writes the entry to its disk and sends it to both followers at the same time.
    speed: 0.002
  - until: $B has a new entry
  - until: $B has stored its log
  - wait: 2
  - expect: Ann waits
  - say: $B has the entry on disk, and only now acknowledges it. Ann is still waiting, because the acknowledgement has not reached the leader.
    speed: 0.002
  - until: Ann succeeds
  - expect: $A has applied its log
  - expect: $C is still writing
  - say: Two of three disks are a quorum. $A has committed the entry, applied it to its items and responded to Ann, while $C is still writing.
    speed: 0.03
  - until: the replicas agree
  - heal: all
  - say: Any two quorums overlap, so every later election includes a replica that has this write. That is why two disks are enough, and why one slow disk delays nobody. Click Ann's call to see each step again.
