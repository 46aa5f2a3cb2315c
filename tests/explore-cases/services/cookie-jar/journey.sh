#!/bin/sh
# The second request has no id, and curl ignores a 503. With an argument, all customers share that jar.
jar="${1:-jar-$SEAMPROOF_ID}"
curl -sS -m 10 -c "$jar" "$SEAMPROOF_URL/users" -d "{\"name\":\"$SEAMPROOF_ID\"}"
curl -sS -m 10 -b "$jar" "$SEAMPROOF_URL/payments" -d '{}'
