source: ThreeDotsLabs/go-web-app-antipatterns, commit c7ceec7, 05-distributed-transactions/03-outbox. 28 of 47 faults
labels:
  0a129e:
    is: real
    why: The consumer adds the discount for each delivery, and the outbox delivers at least once.
