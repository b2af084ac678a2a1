title: An index that lags
choices: [The hat, Nothing, He waits until the index has it]
answer: Nothing
steps:
  - say: The global secondary index ByColour finds items by their colour. It has a partition of its own, the inner ring. Today changes take two seconds to get there. Ann writes a red hat.
    speed: 0.01
  - fault: { kind: index-lag, ms: 2000 }
  - { send: put hat = 1 coloured red, by: Ann }
  - until: Ann succeeds
  - ask: Ann's write is acknowledged. Bob queries the index for everything red. What does he get?
    speed: 0.01
  - { send: find red, by: Bob }
  - until: Bob gets 0 items
  - expect: $A has changes for the index
  - say: Nothing. Ann's entry stored the hat and put a change into a queue, which you see beside the logs. The leader has not delivered it yet. And now that leader loses power.
  - fault: { kind: kill, target: $A }
  - until: $A has a successor
  - until: $leader has changes for the index
  - until: the index has caught up
  - wait: 500
  - { send: find red, by: Bob, in: $B.zone }
  - until: Bob gets 1 item
  - say: The queue is replicated with the items, so $leader has delivered the change. A global index misses nothing, but writes do not wait for it. That is why it offers no strongly consistent reads.
