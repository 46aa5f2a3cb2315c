#!/bin/sh
id=$(curl -s -X POST "$SEAMPROOF_URL/orders/$SEAMPROOF_ID" | tr -cd 0-9)
curl -s "$SEAMPROOF_URL/orders/$id"
curl -s -X PATCH "$SEAMPROOF_URL/orders/$id"
