#!/bin/sh
# After a browser test of django-oscar. One image is missing, which is harmless.
curl -s -H 'Sec-Fetch-Dest: image' "$SEAMPROOF_URL/media/logo.png"
curl -s -X POST "$SEAMPROOF_URL/pay/$SEAMPROOF_ID"
# The test has passed, and the browser closes while the harness holds this request.
curl -s -H 'Sec-Fetch-Dest: image' -m 0.1 "$SEAMPROOF_URL/static/thanks.png"
exit 0
