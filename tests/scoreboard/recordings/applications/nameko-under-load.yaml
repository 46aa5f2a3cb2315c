source: nameko/nameko-examples, commit 33cf470, with nameko 3.0.0rc11 and a compose file of our own, on a busy machine. The whole plan
labels:
  b061ef:
    is: real
    why: The handler of order_created doesn't requeue after an error, so a failed HINCRBY leaves the stock as it was.
  b7fae2:
    is: real
    why: create_order has no key, and RabbitMQ delivers its message again if the service dies after the COMMIT.
  358c04:
    is: noise
    why: The customer got an error, and no product was stored. Only the messages of the call have passed the broker.
  70635e:
    is: noise
    why: The customer got an error, and no order was stored. Only the messages of the call have passed the broker.
  ccc59f:
    is: by design
    why: Nameko ends a service whose reply can't be published after all retries, and relies on a restart.
  b12f88:
    is: by design
    why: The same in the service of orders.
  6a1818:
    is: noise
    why: The reply that is left belongs to the queue of a gateway process that was killed.
  "244774":
    is: real
    why: The publisher repeats an event whose confirmation was lost, and its handler lowers the stock for each copy.
