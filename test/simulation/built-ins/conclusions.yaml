# The conclusions of docs/guides/experiments.md, as fields that replace those of each built-in experiment. Only the points
# with an assertion run on further seeds, and the expensive experiments have fewer points or less data.
failover:
  repeat: 3
  assertions:
    - { failoverMs: { min: 400ms, max: 1050ms }, where: { cluster.electionTimeout: 500ms, steps.0.fault: pause } }
    - { failoverMs: 150ms, where: { cluster.electionTimeout: 500ms, steps.0.fault: kill } }
raft-paper:
  repeat: 3
  assertions:
    - { failoverMs: 500ms, where: { variant: 150–150 ms } }
distance:
  vary: { cluster.zoneLatency: [50ms], load.consistency: [strong, eventual] }
  repeat: 2
  assertions:
    - { writeP50Ms: { min: 100ms, max: 210ms } }
    - { readP50Ms: { min: 100ms, max: 250ms }, where: { load.consistency: strong } }
    - { readP50Ms: 2ms, where: { load.consistency: eventual } }
zones:
  vary: { cluster.zones: [2, 3], cluster.replicas: [3, 5] }
  repeat: 2
  assertions:
    - { noQuorumPercent: { min: 25% }, where: { cluster.zones: 2, cluster.replicas: 5 } }
    - { noQuorumPercent: 0%, where: { cluster.zones: 3, cluster.replicas: 3 } }
node-failures:
  repeat: 2
  assertions:
    - { noQuorumPercent: 0%, where: { steps.0.target: 2 random nodes, cluster.replicas: 5 } }
    - { quorumLossPercent: { min: 100% }, where: { steps.0.target: 5 random nodes, cluster.replicas: 3 } }
healing:
  vary: { cluster.bandwidth: [100Mbit/s, 1Gbit/s], cluster.partitionSize: [320MB] }
  recovery: 35s
  repeat: 2
  assertions:
    # The failure timeout, and one or two partitions at the receiver's 32 MB/s.
    - { fullReplicationMs: { min: 39s, max: 55s }, where: { cluster.bandwidth: 1Gbit/s } }
ring:
  vary: { cluster.ringPoints: [1, 200], cluster.placement: [ring, balanced] }
  repeat: 2
  assertions:
    - { replicaBalance: { min: 1.8 }, where: { cluster.ringPoints: 1, cluster.placement: ring } }
    - { replicaBalance: 1.05, where: { cluster.ringPoints: 1, cluster.placement: balanced } }
scale-out:
  vary: { cluster.nodesPerZone: [3] }
  repeat: 2
  assertions:
    - { movedReplicas: { min: 12, max: 12 } }
saturation:
  vary: { load.kv: [160], load.distribution: [uniform, zipfian] }
  repeat: 2
  assertions:
    - { busiestNodePercent: 65%, where: { load.distribution: uniform } }
    - { busiestNodePercent: { min: 65% }, where: { load.distribution: zipfian } }
retry-storm:
  vary: { load.retries: [0, 1] }
  steady: 16s
  repeat: 2
  assertions:
    - { recoveryMs: 7s, where: { load.retries: 0 } }
    - { recoveryMs: { min: 7s }, where: { load.retries: 1 } }
slow-node:
  load: { kv: 5 }
  repeat: 2
  assertions:
    - { elections: 0, where: { cluster.maskGrayFailures: false, variant: slow disk } }
    - { writeP50Ms: 20ms, where: { cluster.maskGrayFailures: true, variant: slow disk } }
launch:
  assertions:
    - { throttledPercent: { min: 2% }, where: { variant: on demand } }
    - { throttledPercent: 0%, where: { variant: pre-warmed } }
bulk-load:
  assertions:
    - { servedPerSecond: 9000, where: { variant: provisioned } }
    - { servedPerSecond: { max: 1000 }, where: { variant: provisioned and sorted } }
hot-index:
  assertions:
    - { finalThrottledPercent: { min: 50% }, where: { shards.status: 1 } }
    - { finalThrottledPercent: 0%, where: { shards.status: 16 } }
