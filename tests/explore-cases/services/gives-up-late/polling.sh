#!/bin/sh
# It waits three seconds for its order.
sh journey.sh
for _ in $(seq 10); do
  sleep 0.3
  curl -sS "$SEAMPROOF_URL/orders/$SEAMPROOF_ID" | grep -q shipped && exit
done
exit 1
