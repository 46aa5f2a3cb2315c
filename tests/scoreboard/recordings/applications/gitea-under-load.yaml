source: Gitea 1.25.5 (MIT)
labels:
  eeec99:
    is: real
    why: >-
      After a lost response the Redis client repeats SADD and gets 0, which the queue takes for "already queued"
      (base_redis.go). So the webhook is never sent.
  "2194a7":
    is: noise
    why: >-
      The webhook has arrived. With no response, the log of deliveries rightly doesn't call it a success (deliver.go).
  "82b1b4":
    is: by design
    why: The feed of activities is written after the issue, and an error there is only logged.
