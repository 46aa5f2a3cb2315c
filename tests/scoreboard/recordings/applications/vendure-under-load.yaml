source: Vendure 3.8.2 (GPL-3.0-or-later), with a payment handler and a mail plugin of ours. 4 trials, on a busy machine
labels:
  7894a4:
    is: real
    why: The payment handler takes any error for a decline, also one after the provider has charged the card.
  c57a86:
    is: real
    why: A job whose claim has lost its response stays RUNNING, and nothing takes it again, so no mail is sent.
  fa62e5:
    is: noise
    why: The last customers got no response in time, and a guest's rows name nobody before the second step.
  history_entry:
    is: noise
    why: Rows of the same guests.
  payment.metadata.errorMessage:
    is: noise
    why: The text of the error that has declined the payment.
  order:
    is: noise
    why: Rows of the same guests.
  order_channels_channel:
    is: noise
    why: Rows of the same guests.
  order_line:
    is: noise
    why: Rows of the same guests.
