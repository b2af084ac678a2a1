title: Transactions and their conflicts
choices: [It waits for Ann's, It is rejected, It overwrites Ann's]
answer: It is rejected
steps:
  - { send: put savings = 100 and put wallet = 0, by: Ann, in: $B.zone }
  - until: Ann succeeds
  - wait: 500
  - say: Ann has 100 in her savings and moves 30 to her wallet. Both items must change, or neither. Her router first records the transaction in a ledger, which is a partition too, and then locks each item.
    speed: 0.01
  - { send: put savings = 70 and put wallet = 30, by: Ann, in: $B.zone }
  - until: $A has a new entry
  - until: $A has applied its log
  - expect: Ann waits
  - ask: The newest entries of the log are locks; click one. No item has changed yet. Now Bob writes savings = 0. What happens to his write?
    speed: 0.01
  - { send: put savings = 0, by: Bob, in: $A.zone }
  - until: Bob gets TransactionConflictException
  - say: Bob is rejected. Nobody waits for a lock, so there can be no deadlock. Ann's router has all its locks and writes "commit" into the ledger. From then on the transaction completes even if that router crashes.
    speed: 0.01
  - until: Ann succeeds
  - { send: get savings strongly, by: Ann, in: $B.zone }
  - { send: get wallet strongly, by: Bob, in: $A.zone }
  - until: Ann gets 70
  - until: Bob gets 30
  - say: 70 and 30. Each item was written twice, to lock and to commit, which is why a transaction costs double. Keep transactions small, and retry after a conflict.
