source: dj-stripe 2.11.0 (MIT), in a small Django application of ours
labels:
  djstripe_webhookeventtrigger:
    is: noise
    why: A log with one row for each delivery of a webhook. The event and the subscription are there once.
  djstripe_product:
    is: noise
    why: A copy of Stripe's product, which is fetched for the first customer and shared by all.
