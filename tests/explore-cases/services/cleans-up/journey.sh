#!/bin/sh
set -e
call() { curl -fsS -X "$1" "$SEAMPROOF_URL/accounts/$SEAMPROOF_ID$2"; }
store() { redis-cli -p 26391 "$@"; }
case $1 in
  by-api) trap 'call DELETE' EXIT ;;
  answers-first) trap 'call PATCH /remove' EXIT ;;
  by-store) trap 'store FLUSHDB' EXIT ;;
  all) store SET "plan:$SEAMPROOF_ID" basic; trap 'call DELETE; store FLUSHDB' EXIT ;;
esac
call POST
