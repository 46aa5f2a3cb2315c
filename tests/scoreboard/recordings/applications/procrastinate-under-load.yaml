source: procrastinate-org/procrastinate, commit f099a753, its Django demo. The whole plan of 43 faults
labels:
  d26baf:
    is: real
    why: The worker exits when its connection breaks while it fetches a job.
  32533d:
    is: noise
    why: The job is marked as failed, although the next one was stored and the book is indexed.
  08672d:
    is: real
    why: The demo never retries stalled jobs, so a job whose end was not stored stays `doing`.
  2b532c:
    is: real
    why: The demo's jobs have no retries, so one failed statement leaves the book without its index for good.
