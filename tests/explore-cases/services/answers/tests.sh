post() { curl -s -X POST "$SEAMPROOF_URL/$1/$SEAMPROOF_ID"; }

case $1 in
  refusal) post book ;;
  assertion) post earn | grep -q '"points":1}' || { echo 'expected 1 point'; exit 1; } ;;
  shipping) post cart; post ship ;;
esac
