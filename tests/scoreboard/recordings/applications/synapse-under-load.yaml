source: Synapse 1.163.2 (AGPL-3.0-or-later), with a check that /sync delivers the message
labels:
  "805ba4":
    is: by design
    why: A lock that isn't released is no longer renewed, and counts as free after a timeout.
  event_push_summary_stream_ordering.stream_ordering:
    is: noise
    why: The cursor of a periodic job that sums up notifications.
  synapse>db COMMIT(UPDATE event_push_summary_last_receipt_stream_id):
    is: noise
    why: A write of the same job, which fell into only some runs.
  synapse>db COMMIT(UPDATE event_push_summary_stream_ordering):
    is: noise
    why: The same.
