"""Takes orders, has them paid or refunded, and tells other services of each that was paid."""

import json
import os
import threading
import time
import urllib.error
import urllib.request
import uuid
from email.message import Message

import pika
from pika.adapters.blocking_connection import BlockingChannel

from common import PAID_ORDERS, Json, Response, broker, is_on, repeat, serve, transaction

OUTBOX = is_on("OUTBOX")
PAYMENT_KEYS = is_on("PAYMENT_KEYS")
ATTEMPTS = 3

# The provider is a neighbour, whatever proxy the environment names.
http = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def move_money(resource: str, order: Json) -> bool:
    """Returns False if the provider declines. Tries again if no response comes."""
    headers = {"Content-Type": "application/json"}
    if PAYMENT_KEYS:
        headers["Idempotency-Key"] = f"{resource}-{order['payment_key']}"
    body = json.dumps({"order_id": order["id"], "amount": order["total"]}).encode()
    for attempt in range(ATTEMPTS):
        try:
            with http.open(urllib.request.Request(f"{os.environ['PAYMENTS_URL']}/{resource}", body, headers), timeout=2):
                return True
        except OSError as error:
            if isinstance(error, urllib.error.HTTPError) and error.code == 402:
                return False
            print(f"no response to {resource} of order {order['id']}: {error!r}")
            time.sleep(0.05 * 2**attempt)
    raise TimeoutError(f"the provider does not respond to {resource}")


def publish(channel: BlockingChannel, event: Json) -> None:
    """Returns once the broker has confirmed the event."""
    channel.basic_publish("", PAID_ORDERS, json.dumps(event), pika.BasicProperties(delivery_mode=2))


def finish(order_id: int) -> Json:
    """Moves the money that the order is waiting for, if any. The lock of its row keeps others from doing the same."""
    with transaction() as db:
        db.execute("select * from orders where id = %s for update", (order_id,))
        order = db.fetchone()
        if order["state"] == "new":
            state = "paid" if move_money("charges", order) else "declined"
        elif order["state"] == "refunding":
            move_money("refunds", order)
            state = "cancelled"
        else:
            return order
        db.execute("update orders set state = %s, changed_at = now() where id = %s", (state, order_id))
        if state == "paid" and OUTBOX:
            db.execute("insert into outbox (order_id) values (%s)", (order_id,))
    if state == "paid" and not OUTBOX:
        try:
            with broker() as channel:
                publish(channel, {"event_id": str(uuid.uuid4()), "order_id": order_id})
        except (pika.exceptions.AMQPError, OSError) as error:
            print(f"order {order_id} is paid, but could not be published: {error!r}")
    return {**order, "state": state}


def relay_outbox() -> None:
    with broker() as channel:
        while True:
            with transaction() as db:
                db.execute("delete from outbox returning event_id::text, order_id")
                for event in db.fetchall():
                    publish(channel, event)
            channel.connection.sleep(0.1)


def finish_abandoned() -> None:
    with transaction() as db:
        db.execute("select id from orders where state in ('new', 'refunding') and changed_at < now() - interval '2 seconds'")
        orders = db.fetchall()
    for order in orders:
        finish(order["id"])


def shown(order: Json) -> Json:
    return {name: order[name] for name in ("id", "state", "total")}


def place(key: str, body: Json) -> Response:
    with transaction() as db:
        db.execute(
            """insert into orders (request_key, customer, total, items) values (%s, %s, %s, %s)
               on conflict (request_key) do update set request_key = excluded.request_key returning *""",
            (key, body["customer"], body["total"], json.dumps(body["items"])),
        )
        order = db.fetchone()
    if any(order[name] != body[name] for name in ("customer", "total", "items")):
        return 422, {"error": "this key was used for another order"}
    return 201, shown(finish(order["id"]))


def route(method: str, path: list[str], headers: Message, body: Json) -> Response:
    match method, path:
        case "POST", ["orders"]:
            return place(headers["Idempotency-Key"], body)
        case "GET", ["orders", order_id]:
            with transaction() as db:
                db.execute("select * from orders where id = %s", (order_id,))
                order = db.fetchone()
            if order is not None:
                return 200, shown(order)
        case "POST", ["orders", order_id, "cancel"]:
            with transaction() as db:
                db.execute("update orders set state = 'refunding', changed_at = now() where id = %s and state = 'paid'", (order_id,))
                db.execute("select id from orders where id = %s and state in ('refunding', 'cancelled')", (order_id,))
                order = db.fetchone()
            return (409, {"error": "the order is not paid"}) if order is None else (200, shown(finish(order["id"])))
    return 404, {"error": "not found"}


for work in [finish_abandoned, *([relay_outbox] if OUTBOX else [])]:
    threading.Thread(target=repeat, args=(work,), daemon=True).start()
serve(8000, route)
