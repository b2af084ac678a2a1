title: A hot partition
settings: { partitions: 4, writeUnits: 30 }
choices: ["Yes, 60 is less than 120", "No, many are throttled", "Yes, but more slowly"]
answer: No, many are throttled
steps:
  - say: This table has four partitions, and each can serve 30 writes/s (on DynamoDB, 1,000). First come 60 requests/s, spread over 40 items.
  - { load: reads and writes, perSecond: 60 }
  # Reset the throttle count once the routers have divided the table's capacity.
  - wait: 2000
  - { load: reads and writes, perSecond: 60 }
  - wait: 2500
  - expect: the load is not throttled
  - ask: All are served. Together the partitions can serve 120 writes/s. Now come 60 writes/s, all to one item. Will they be served?
  - { load: one hot item, perSecond: 60 }
  - until: the load is throttled
  - wait: 2000
  - say: The amber bars are throttled calls; click one. One key has one hash, so one partition does all the work while three are idle. Its burst capacity ran out quickly. Now the load is spread again.
  - { load: reads and writes, perSecond: 60 }
  - wait: 2000
  - { load: reads and writes, perSecond: 60 }
  - wait: 2000
  - expect: the load is not throttled
  - say: Capacity belongs to partitions, and no split can divide one item. Choose keys that spread the traffic, or spread a busy counter over several items.
