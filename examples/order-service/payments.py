"""Stands in for a payment provider. Like real ones, it recognises a repeated request only by its Idempotency-Key."""

from email.message import Message

from common import Json, Response, serve, transaction

LIMIT = 600_000
KINDS = {"charges": "capture", "refunds": "refund"}


def route(method: str, path: list[str], headers: Message, body: Json) -> Response:
    if method != "POST" or path[0] not in KINDS:
        return 404, {"error": "not found"}
    if body["amount"] > LIMIT:
        return 402, {"error": "declined"}
    with transaction() as db:
        db.execute(
            """insert into payments (order_id, kind, amount, request_key) values (%s, %s, %s, %s)
               on conflict (request_key) do update set request_key = excluded.request_key
               returning id, order_id, kind, amount""",
            (body["order_id"], KINDS[path[0]], body["amount"], headers.get("Idempotency-Key")),
        )
        payment = db.fetchone()
    if (payment["order_id"], payment["amount"]) != (body["order_id"], body["amount"]):
        return 422, {"error": "this key was used for another request"}
    return 201, payment


serve(8001, route)
