source: Better Auth 1.7.30 (MIT), in a small server of ours
labels:
  f61594:
    is: real
    why: >-
      The invitation is claimed before the transaction that adds the member (crud-invites.mjs). If the claim's
      response is lost, it stays used up, and the guest has not joined.
  "9031bb":
    is: real
    why: >-
      The organization and its owner are two writes without a transaction (crud-org.mjs). Its slug stays taken, and
      its founder can't delete it. Confirmed without the harness.
  "9909f2":
    is: real
    why: >-
      After any error of the transaction the invitation is opened again, also if it has committed. Accepting again
      adds a second membership. The advice misses, since the transaction is there already.
  e364a1:
    is: by design
    why: Errors of sending a mail are caught and logged on purpose, and the mail can be asked for again.
  "7250f7":
    is: by design
    why: >-
      The organization and its owner exist. It is only not yet selected in the session, which the user can do at any
      time.
