"""Twenty tests. With COPIES, each comes so often, with other amounts."""
import json
import os
import urllib.request

import pytest

STEPS = {
    "top-ups": {"amount": 500},
    "payouts": {"amount": 200},
    "orders": {"item": "lamp", "amount": 120},
    "refunds": {"amount": 120},
    "tips": {"amount": 15},
    "vouchers": {"amount": 50},
    "subscriptions": {"plan": "plus"},
    "reviews": {"stars": 4},
    "referrals": {"friend": "bob"},
    "addresses": {"city": "Ghent"},
    "listings": {"item": "chair"},
    "bids": {"amount": 80},
    "donations": {"amount": 25},
    "disputes": {"amount": 120},
    "rewards": {"item": "mug"},
}
STORIES = [
    *([step] for step in STEPS),
    ["top-ups", "orders"],
    ["top-ups", "orders", "refunds"],
    ["orders", "reviews", "rewards"],
    ["listings", "bids", "payouts"],
    ["addresses", "subscriptions"],
]


def post(step, body):
    user = os.environ["SEAMPROOF_ID"]
    headers = {"content-type": "application/json", "x-user": user, "idempotency-key": f"{user}-{step}"}
    request = urllib.request.Request(f"{os.environ['SEAMPROOF_URL']}/{step}", json.dumps(body).encode(), headers)
    assert urllib.request.urlopen(request).status == 201


@pytest.mark.parametrize("copy", range(int(os.environ.get("COPIES", "1"))))
@pytest.mark.parametrize("story", STORIES, ids="-".join)
def test(story, copy):
    post("accounts", {"name": "Ann"})
    for step in story:
        post(step, {name: value + copy if name == "amount" else value for name, value in STEPS[step].items()})
