name: throttling-storm
description: Half of all requests are throttled. Clients must back off, and lose nothing.
load: { shop: 20 }
steady: 5s
steps:
  - { at: 0s, fault: responses, effect: ThrottlingException, percent: 50, for: 10s }
recovery: 5s
assertions:
  - errors: 20%
  - recovery: 5s
  - findings: 0
serviceAssertions:
  - user errors: 20%
  - user recovery: 5s
  - lost: 0
  - findings: 0
