title: Choose a partition key
kind: key
task: A marketplace stores 4,000 orders a second, sorted by time, and one shop is having a sale. A dashboard reads one shop's orders of the day. Choose a partition key that serves both.
hint: A split divides a range of hashes, and one key has one hash. Over how many keys must the busiest shop be spread? The dashboard has to query each of them.
writesPerSecond: 4000
attributes:
  - { name: day, values: 1 }
  - { name: shop, values: 200, busiestPercent: 55 }
  - { name: country, values: 3, busiestPercent: 80 }
  - { name: customer, values: 5000 }
readBy: [shop, day]
queriesMax: 4
