source: Gitea 1.25.5 (MIT)
labels:
  eeec99:
    is: real
    why: >-
      After a lost response the Redis client repeats SADD and gets 0, which the queue takes for "already queued"
      (base_redis.go). So the webhook is never sent. Confirmed without the harness. Its other endings are best effort
      by design.
  "28cf3d":
    is: by design
    why: The queue takes a job off its list with no acknowledgement, so notifications are best effort.
  "7bcb9b":
    is: real
    why: >-
      The same repeated SADD, in the indexer's queue. The entry stays in the set and never reaches the list, so the
      issue is not indexed, and later changes count as queued too. Not confirmed without the harness.
  "2194a7":
    is: noise
    why: >-
      The webhook has arrived. With no response, the log of deliveries rightly doesn't call it a success (deliver.go).
  webhook.last_status:
    is: noise
    why: The outcome of the latest delivery, which stays the same while all succeed.
