name: hot-index
description: Will an index by status throttle its table, and how many shards does it need?
model: capacity
table:
  name: Orders
  key: [orderId]
  itemSize: 1KB
  warmWrites: 16000
  indexes:
    ByStatus: { key: [status, placedAt], warmWrites: 16000 }
keys:
  orderId: unique
  status: { values: { open: 80%, paid: 15%, cancelled: 5% } }
  placedAt: rising
load:
  put: { 0s: 500, 30min: 4000 }
duration: 1h
vary:
  shards.status: [1, 2, 4, 16]
