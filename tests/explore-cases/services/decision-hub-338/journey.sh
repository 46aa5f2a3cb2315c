#!/bin/sh
version="$SEAMPROOF_URL/packages/$SEAMPROOF_ID/v1"
curl -sS --max-time 10 "$version" -H 'content-type: application/zip' --data-binary 'some bytes'
curl -sS --max-time 10 "$version"
