#!/bin/sh
set -e
head=$(curl -fsSi "$SEAMPROOF_URL/orders" -H 'content-type: application/json' -d "{\"id\":\"$SEAMPROOF_ID\"}")
curl -fsS "$SEAMPROOF_URL/orders/$SEAMPROOF_ID"
case $head in *'x-count: 2'*) exit 1 ;; esac
