source: hagopj13/node-express-boilerplate 1.7.0, commit 179ae84 (MIT)
labels:
  "1738b1":
    is: wrong
    why: No mail is missing at the end. The customer got 500, and the second try delivers it.
  "431182":
    is: noise
    why: >-
      The user exists and can log in, which makes a new token. The same holds for its other ending, in which a refresh
      has deleted the old token.
  "74db72":
    is: real
    why: >-
      A minor bug. Any error of the database becomes 401 (auth.service.js), although the password may have changed and
      the link stays usable.
  node-boilerplate.users.password:
    is: noise
    why: A salted hash. The blind spot is true of the table, but the journey logs in with the new password.
  "1b3e88":
    is: real
    why: >-
      A minor bug. The token is checked first and deleted last (auth.service.js), so in all six races one link gets
      204 twice. In series the second use gets 401.
  cd7ea1:
    is: noise
    why: The token of the failed try was never sent, and it expires.
