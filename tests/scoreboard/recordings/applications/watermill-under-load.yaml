source: ThreeDotsLabs/go-web-app-antipatterns, commit c7ceec7, 05-distributed-transactions/03-outbox. The whole plan
labels:
  7bb1e6:
    is: wrong
    why: >-
      The message stays pending in its consumer group, and the subscriber claims it again after a minute. The horizon
      was 25 s.
  0a129e:
    is: real
    why: The consumer adds the discount for each delivery, and the outbox delivers at least once.
  fc57e2:
    is: wrong
    why: The column is a position in the outbox, and no total. Among several customers, the last row needn't be the highest.
