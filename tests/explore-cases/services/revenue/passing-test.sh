#!/bin/sh
post() { route=$1; shift; curl -s -X POST "$@" "$SEAMPROOF_URL/$route"; }
case $1 in
  expects-404) [ "$(post confirm -w '%{http_code}')" = 404 ] || exit 1 ;;
  leaves-page) post "newsletter/$SEAMPROOF_ID" --max-time 0.5 -H 'sec-fetch-mode: cors' -H 'sec-fetch-dest: empty' ;;
  wrong-route) post "cart/$SEAMPROOF_ID"; post chekout; exit ;;
esac
post "pay/$SEAMPROOF_ID" -f
