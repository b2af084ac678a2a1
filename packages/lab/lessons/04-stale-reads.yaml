title: Why reads may be stale
choices: ["2, the write was acknowledged", "1, the old value", An error]
answer: 1, the old value
steps:
  - { send: put cart = 1, by: Ann, in: $A.zone }
  - until: Ann succeeds
  - until: the replicas agree
  - fault: { kind: delay, target: $C, from: $A, ms: 200 }
  - { send: put cart = 2, by: Ann, in: $A.zone }
  - until: Ann succeeds
  - ask: The link from the leader to $C is slow. Ann has changed the cart from 1 to 2 and the write is acknowledged. Now Bob, in $C.zone, reads it with a plain GetItem. What does he get?
    speed: 0.002
  - { send: get cart eventually, by: Bob, in: $C.zone }
  - until: Bob gets 1
  - say: Bob gets 1. A plain read goes to the nearest replica, and Ann's entry is still on its way to $C. Now he reads again, with ConsistentRead.
    speed: 0.01
  - { send: get cart strongly, by: Bob, in: $C.zone }
  - until: Bob gets 2
  - say: This read went to the leader, which had a follower confirm that it still leads. Bob gets 2. Compare how long his two reads took.
    speed: 0.1
  - heal: all
  - until: the replicas agree
  - { send: get cart eventually, by: Bob, in: $C.zone }
  - until: Bob gets 2
  - say: Now $C has caught up, which is what "eventually" means. Eventually consistent reads are faster and cost half as much. Use a strongly consistent read when you must see what was just written.
