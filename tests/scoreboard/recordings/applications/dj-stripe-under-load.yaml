source: dj-stripe 2.11.0 (MIT), in a small Django application of ours
labels:
  "1d8f89":
    is: noise
    why: The row is there, but only Stripe's ids lead to it, so it wasn't seen to be this customer's.
  b539d9:
    is: noise
    why: The same, for the subscription.
  retry-storm:
    is: noise
    why: Rows that can't be told apart by customer allow only one customer at a time.
  web retries POST /v1/customers:
    is: noise
    why: The second call was the customer's own second try, and no retry of the application.
  djstripe_subscriptionitem:
    is: noise
    why: The same rows, which no customer explains.
