source: alekhya178/async-payment-gateway, commit 0a9b466, with two workers, on a busy machine. The whole plan
labels:
  d82f57:
    is: real
    why: The pool of PostgreSQL has no handler for errors, so a broken connection ends the worker, and nothing restarts it.
  93d403:
    is: real
    why: The API uses the same pool, and ends when an idle connection breaks.
  98d11d:
    is: real
    why: The same missing handler in the worker, with a reset in place of a closed connection.
  0e446e:
    is: real
    why: The idempotency key is stored after the payment is queued, so a retry with that key pays again.
  511c14:
    is: real
    why: The payment is stored before it is queued, and nothing looks for pending ones.
