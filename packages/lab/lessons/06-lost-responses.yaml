title: Lost responses and retries
choices: ["110", "120", An error]
answer: "120"
steps:
  - { send: put balance = 100, by: Ann }
  - until: Ann succeeds
  - say: The balance is 100, and Ann adds 10. This time her connection will break just before the response arrives.
    speed: 0.01
  - fault: { kind: responses, effect: lost }
  - { send: add 10 to balance, by: Ann }
  - until: Ann fails
  - heal: all
  - ask: Ann gets no response. She retries the request, as every AWS SDK does automatically. What does she get?
    speed: 0.01
  - { send: add 10 to balance, by: Ann }
  - until: Ann gets 120
  - say: The log has two entries for one update. The first request was executed, and to the database the retry is a new request. Bob takes more care. He writes 130 on condition that the balance is 120. His response is lost too, and he retries.
    speed: 0.01
  - fault: { kind: responses, effect: lost }
  - { send: put balance = 130 if 120, by: Bob }
  - until: Bob fails
  - heal: all
  - { send: put balance = 130 if 120, by: Bob }
  - until: Bob gets ConditionalCheckFailedException
  - { send: get balance strongly, by: Bob }
  - until: Bob gets 130
  - say: Bob's retry fails its condition, and the balance is correct. A client cannot distinguish a lost request from a lost response. So make writes idempotent, with a condition or with a transaction that has a ClientRequestToken.
