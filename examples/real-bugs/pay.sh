#!/bin/sh
# The journey of all five applications: one payment, without a retry.
curl --silent --show-error --max-time 5 "$SEAMPROOF_URL/payments" --data "account=$SEAMPROOF_ID&cents=1250"
