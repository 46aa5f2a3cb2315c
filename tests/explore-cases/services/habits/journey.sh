#!/bin/sh
set -e
[ "$1" != raises ] || curl -fsS "$SEAMPROOF_URL/price"
curl -fsS "$SEAMPROOF_URL/$1" -d "{\"id\":\"$SEAMPROOF_ID\",\"amount\":$(shuf -i 100-99999 -n 1)}"
