name: sale
model: capacity
table:
  file: tables.json
  size: 20GB
  sample: orders.csv
  writeUnits: { min: 100, max: 5000, target: 70%, start: 200 }
  readUnits: 500
  indexes:
    ByStatus: { key: [status, orderId], projection: KEYS_ONLY, items: 50% }
keys:
  status: { values: { open: 90%, paid: 10% } }
load:
  - { put: { 0s: 100, 10min: 3000 } }
  - { get: rates.csv, column: reads, per: 1min, consistency: strong }
  - { query: 5, index: ByStatus, items: 20 }
cluster: { splitAfter: 5min, tableQuota: 50000 }
duration: 20min
variants:
  - { name: as it is }
  - { name: sharded, shards: { status: 16 } }
  - { name: provisioned, table: { writeUnits: 4000 } }
  - { name: new, table: { mode: on-demand, size: 0B }, shards: { status: 16 }, load: [{ put: 9000 }] }
