accept:
  - journey: last-seat
    told: success
    with: [pay.example/refunds amount=5000]
    because: the loser is refunded
