#!/bin/sh
set -e
curl -fsS -m 10 -X POST "$SEAMPROOF_URL/orders/$SEAMPROOF_ID"
curl -fsS -m 10 "$SEAMPROOF_URL/confirm/$SEAMPROOF_ID"
curl -fsS -m 10 "$SEAMPROOF_URL/show/$SEAMPROOF_ID"
