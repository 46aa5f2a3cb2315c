#!/bin/sh
# One customer. Try it here: npx harness explore -- ./place-order.sh
curl --silent --show-error --max-time 5 http://127.0.0.1:18000/orders \
  --header "Idempotency-Key: $SEAMPROOF_ID" \
  --data '{"customer": "ann", "total": 1250, "items": [{"sku": "widget", "quantity": 1}]}'
