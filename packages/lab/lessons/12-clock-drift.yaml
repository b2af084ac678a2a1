title: Clock drift
choices: ["1, the old value", "2, the new value", No value at all]
answer: No value at all
steps:
  - { send: put cart = 1, by: Ann, in: $A.zone }
  - until: Ann succeeds
  - say: A leader that cannot reach a quorum for a second steps down. But the clock of $A is about to run twenty times too slowly, and its zone will be cut off. Bob then writes cart = 2 on the other side.
  - fault: { kind: clock-drift, target: $A, percent: -95 }
  - fault: { kind: cut, target: $A.zone }
  - until: $A has a successor
  - { send: put cart = 2, by: Bob, in: $B.zone }
  - until: Bob succeeds
  - expect: $A leads
  - ask: $leader was elected and has committed Bob's 2. By the clock of $A hardly any time has passed, so it still leads. Ann asks it for a strong read. What does she get?
    speed: 0.002
  - { send: get cart strongly, by: Ann, in: $A.zone }
  - wait: 5
  - expect: Ann waits
  - say: With a lease, which guarantees that no other node leads for some time, $A would trust its clock and return 1. Instead it asks the followers to confirm its leadership, and those messages are lost.
  - until: Ann fails
  - heal: all
  - until: the replicas agree
  - { send: get cart strongly, by: Ann, in: $A.zone }
  - until: Ann gets 2
  - say: Ann got an error, and 2 once the network healed, but never a stale value. Here clocks affect only timeouts, not correctness. DynamoDB itself uses leases, which save that round trip and rely on clocks that drift only a little.
