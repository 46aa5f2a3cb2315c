"""The shop of api.mjs, with Stripe's SDK for Python as it comes."""
import os
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlparse

import redis
import stripe

store = redis.Redis("redis", decode_responses=True)
stripe.api_key = "sk_test_shop"
stripe.max_network_retries = 0


def key(purpose, order):
    return str(uuid.uuid4()) if os.environ["MISTAKE"] == "fresh-key" else f"{purpose}-{order}"


def pay(order, _request):
    def once():
        return stripe.PaymentIntent.create(
            amount=1900, currency="eur", payment_method="pm_card_visa", confirm=True,
            metadata={"order": order}, idempotency_key=key("pay", order))

    try:
        intent = once()
    except (stripe.APIConnectionError, stripe.APIError):
        intent = once()
    store.hset(f"order:{order}", "intent", intent.id)


def refund(order, _request):
    stripe.Refund.create(payment_intent=store.hget(f"order:{order}", "intent"), idempotency_key=key("refund", order))


def subscribe(order, _request):
    customer = stripe.Customer.create(email=f"{order}@mail.example", idempotency_key=key("customer", order))
    stripe.Subscription.create(
        customer=customer.id, items=[{"price": "price_monthly"}], default_payment_method="pm_card_visa",
        metadata={"order": order}, idempotency_key=key("subscribe", order))


def webhook(_order, request):
    body = request.rfile.read(int(request.headers["content-length"]))
    event = stripe.Webhook.construct_event(body, request.headers["stripe-signature"], os.environ["STRIPE_WEBHOOK_SECRET"])
    metadata = event.data.object.metadata
    if "order" in metadata:
        store.hset(f"order:{metadata['order']}", event.type, "seen")


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        url = urlparse(self.path)
        route = {"/pay": pay, "/refund": refund, "/subscribe": subscribe, "/stripe": webhook}[url.path]
        try:
            route(parse_qs(url.query).get("order", [""])[0], self)
            self.send_response(200)
        except Exception as error:
            print(error, flush=True)
            self.send_response(500)
        self.send_header("content-length", "0")
        self.end_headers()


ThreadingHTTPServer(("", 8080), Handler).serve_forever()
