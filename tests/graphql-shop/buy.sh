[ "$1" != with-coupon ] ||
  curl -s "$SEAMPROOF_URL/graphql" -H 'content-type: application/json' -d '{"query":"mutation Redeem { redeem }"}' || exit
curl -sG "$SEAMPROOF_URL/graphql" --data-urlencode 'query={ cart }' &&
  curl -s "$SEAMPROOF_URL/graphql" -H 'content-type: application/json' -d '{"query":"mutation Pay { pay { __typename } }"}'
