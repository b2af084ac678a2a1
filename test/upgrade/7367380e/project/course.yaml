name: cheap-zones
title: Cheap zones
kind: design
task: Survive the loss of any zone.
hint: Count what remains.
design: { zones: [3, 0, 0] }
choose: [zones, commitQuorum, electionQuorum]
survive: [zone]
budget: 10
---
name: stale-follower
title: A stale follower
kind: break
task: Make Bob's read stale.
hint: Isolate Bob's node, and write elsewhere.
design: { zones: [1, 1, 1], reads: any-replica }
goal: stale-read
faultsMax: 1
