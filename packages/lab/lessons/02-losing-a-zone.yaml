title: Losing a zone
choices: [It fails until the zone is back, It succeeds after a short pause, "It succeeds, but the 1 is lost"]
answer: It succeeds after a short pause
steps:
  - { send: put cart = 1, by: Ann, in: $B.zone }
  - until: Ann succeeds
  - ask: Ann has written cart = 1. Now $A.zone will lose power, and with it the leader, $A. At the same time Bob adds 1 to the cart. What happens to his request?
    speed: 0.03
  - fault: { kind: kill, target: $A.zone }
  - { send: add 1 to cart, by: Bob, in: $B.zone }
  - wait: 10
  - expect: there is no leader
  - say: The partition has no leader, and Bob's router looks for one. The followers have seen their connections break. Each waits a short random time, so that they rarely start an election at the same time.
    speed: 0.03
  - until: $A has a successor
  - expect: Bob waits
  - say: $leader has two of three votes and leads in a new term. It first commits an empty entry, which also commits everything before it.
    speed: 0.03
  - until: Bob gets 2
  - say: The router has found the new leader. Bob gets 2, so Ann's write has survived. Now the power comes back.
    speed: 0.3
  - heal: all
  - until: the replicas agree
  - say: $A has recovered from its disk and received the entries that it missed. The failover cost one slow request, and no data.
