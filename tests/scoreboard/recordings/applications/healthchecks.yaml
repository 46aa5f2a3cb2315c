source: >-
  healthchecks/healthchecks 4.4-dev, commit 29b5ec25 (BSD-3-Clause), with a higher limit of sign-ups and a cheaper
  hash
labels:
  "34b554":
    is: wrong
    why: The second try creates the user that is called missing. The rate limiter has only counted a failed sign-up.
  "2dd723":
    is: wrong
    why: The second try creates the rate limiter's row that is called missing, and completes the sign-up.
  "710735":
    is: by design
    why: >-
      The worker ends at an error of the database, and is meant to run under a process manager. The alert goes out
      after the restart.
  "1738b1":
    is: real
    why: >-
      The worker marks a change of status as processed before it notifies (sendalerts.py), so after one error the DOWN
      alert is never sent. Confirmed without the harness.
  "035a4d":
    is: by design
    why: A mail is sent again on purpose if the connection breaks (emails.py).
  "0ce8fc":
    is: noise
    why: The alert has gone out. Only the time of the channel's last notification is old.
  api_channel.last_notify_duration.seconds:
    is: noise
    why: How long the last notification took.
  api_notification.error:
    is: noise
    why: A column of the log of deliveries.
  logs_record:
    is: noise
    why: The application's log of errors.
  api_tokenbucket.tokens:
    is: noise
    why: The level of a rate limiter, which refills with time.
  django_session.session_data:
    is: noise
    why: Django's signed session. The journey's next request would fail without it.
  "POST /ping/:id/fail repeated":
    is: by design
    why: Each ping is counted and logged, and only the first changes the status.
  faa853:
    is: noise
    why: The sign-up is complete. The column has a salted hash of the login token.
