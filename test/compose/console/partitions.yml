# Gives each table several partitions, so that a fault can take only some of its keys.
services:
  node-1: &node
    environment: { AZIMUTH_PARTITIONS_PER_TABLE: "4" }
  node-2: *node
  node-3: *node
  node-4: *node
  node-5: *node
  node-6: *node
