title: Losing two zones
choices: ["Yes, the leader is still there", "No, and nothing can be read either", "No, but eventual reads still work"]
answer: No, but eventual reads still work
steps:
  - { send: put cart = 1, by: Ann, in: $A.zone }
  - until: Ann succeeds
  - fault: { kind: kill, target: $B.zone }
  - fault: { kind: kill, target: $C.zone }
  - ask: Two of three zones are down. The leader, $A, is in the one that is left. Ann writes cart = 2. Will this write succeed?
    speed: 0.01
  - { send: put cart = 2, by: Ann, in: $A.zone }
  - until: $A has a new entry
  - until: $A has stored its log
  - say: The entry is on one disk, and no second will come. $A cannot distinguish failed zones from a network partition, behind which the others might elect a leader. So it must not commit alone.
  - until: there is no leader
  - until: Ann fails
  - { send: get cart eventually, by: Bob, in: $A.zone }
  - until: Bob gets 1
  - say: $A has stepped down, and Ann has an error. Bob's eventually consistent read needs only one replica, and gets 1. But Ann's entry is still in the log. Watch it when one zone returns.
    speed: 0.3
  - heal: kill $B.zone
  - until: $A leads
  - { send: get cart strongly, by: Bob, in: $A.zone }
  - until: Bob gets 2
  - say: Bob reads 2! Without a quorum no write is acknowledged. But a server error means "unknown", not "undone". $A had the longer log, won the election, and committed Ann's entry after all.
