source: Synapse 1.163.2 (AGPL-3.0-or-later), with a check that /sync delivers the message
labels:
  fe909f:
    is: noise
    why: >-
      The row is missing, but the message is stored once. Presence is updated in the background, on purpose outside
      the transaction (handlers/message.py), so this should not fail the run.
  bca964:
    is: real
    why: >-
      After a lost response to the event's COMMIT, an incremental /sync never has the message, because a cache in
      memory is not told. Only the check sees that. Confirmed without the harness.
  dfd812:
    is: noise
    why: >-
      The position of a stream, which is stored in the background and again with the next row (id_generators.py). It
      also falls behind in trials that harm no message.
  user_daily_visits:
    is: noise
    why: Statistics of use, which a timer writes every five minutes (phone_stats_home.py).
  background_updates:
    is: noise
    why: The queue of migrations, which a new server works off by itself.
  event_push_summary_stream_ordering.stream_ordering:
    is: noise
    why: The cursor of a periodic job that sums up notifications.
  scheduled_tasks.status:
    is: noise
    why: The state of housekeeping tasks, which run on a timer.
  event_to_state_groups.state_group:
    is: noise
    why: An id from a sequence. Writing it twice changes nothing.
  sliding_sync_joined_rooms.event_stream_ordering:
    is: noise
    why: A position from a sequence, written in the transaction of its event.
