title: Optimistic locking
choices: [Both succeed, Exactly one succeeds, Both are rejected]
answer: Exactly one succeeds
steps:
  - { send: put tickets = 10, by: Ann, in: $A.zone }
  - until: Ann succeeds
  - say: Ten tickets are left. Ann and Bob each sell one. Both read the number, subtract 1, and write it back.
    speed: 0.01
  - { send: get tickets strongly, by: Ann, in: $A.zone }
  - { send: get tickets strongly, by: Bob, in: $B.zone }
  - until: Ann gets 10
  - until: Bob gets 10
  - { send: put tickets = 9, by: Ann, in: $A.zone }
  - { send: put tickets = 9, by: Bob, in: $B.zone }
  - until: Ann succeeds
  - until: Bob succeeds
  - ask: Two tickets are sold, and the table says 9. An update was lost, though both reads were strong. For the next sale both write "8, if it is still 9" at the same time. What happens?
    speed: 0.01
  - { send: put tickets = 8 if 9, by: Ann, in: $A.zone }
  - { send: put tickets = 8 if 9, by: Bob, in: $B.zone }
  - until: Ann succeeds
  - until: Bob gets ConditionalCheckFailedException
  - say: The leader evaluates writes one at a time. Ann's request arrived first, so Bob's condition saw her 8. His rejected write created no log entry. He reads again and retries.
    speed: 0.01
  - { send: get tickets strongly, by: Bob, in: $B.zone }
  - until: Bob gets 8
  - { send: put tickets = 7 if 8, by: Bob, in: $B.zone }
  - until: Bob succeeds
  - say: This time both sales count. Nobody held a lock, so a client that crashes blocks nobody. The price is a retry when two writes conflict.
