source: blnkfinance/blnk, commit cba0072, without Typesense, on a busy machine. The whole plan of `lost-response`
labels:
  "179e3d":
    is: real
    why: >-
      If the response to the SET NX of a balance's lock is lost, the retry finds its own lock. That lasts five
      minutes, and all transfers of the balance wait for it.
  e81044:
    is: real
    why: >-
      The server answers 201 first. processTransactionAsync (transaction_queue.go) then stores and queues the
      transfer, and only traces an error. One that was never stored is lost; the others wait two hours for a recovery
      job.
  blnk.balances.version:
    is: noise
    why: It counts the updates of a balance, and a batch of transfers is one update.
  blnk.transactions.effective_date:
    is: real
    why: >-
      GetQueuedTransactionsForCoalescing doesn't select that column, so transfers that are applied in a batch lose the
      date on which past balances depend.
  blnk.transaction_journal.new_data.effective_date:
    is: noise
    why: The journal's copy of blnk.transactions.effective_date.
