title: A leader that does not know it was deposed
choices: [It overwrites Bob's write, It is discarded, The two are merged]
answer: It is discarded
steps:
  - say: $A leads. Its zone is about to be isolated by a network partition, just as Ann writes there. Then $A pauses, as in a long garbage collection.
    speed: 0.3
  - fault: { kind: cut, target: $A.zone }
  - { send: put cart = 1, by: Ann, in: $A.zone }
  - until: $A has a new entry
  - until: $A has stored its log
  - fault: { kind: pause, target: $A }
  - until: $A has a successor
  - expect: $A leads
  - say: Two stars! The followers timed out and elected $leader, and $A has not learned of it. Look at the logs. The two lead in different terms. Now Bob writes on the side of the majority.
  - { send: put cart = 2, by: Bob, in: $B.zone }
  - until: Bob succeeds
  - until: Ann fails
  - expect: $A has a new entry
  - ask: Bob's write is committed, and Ann's call has ended in an error. $A still has her entry on disk and believes that it is the leader. It resumes, and the network heals. What happens to her entry?
    speed: 0.1
  - fault: { kind: restart, target: $A.router }
  - wait: 400
  - heal: all
  - until: $A follows
  - say: One message with a higher term was enough. $A has stepped down, and now compares its log with the leader's.
    speed: 0.1
  - until: the replicas agree
  - { send: get cart eventually, by: Ann, in: $A.zone }
  - until: Ann gets 2
  - say: The entries of the newer term have replaced Ann's. No guarantee is violated, because her write was never acknowledged. Two nodes may believe that they lead, but only one can reach a quorum.
