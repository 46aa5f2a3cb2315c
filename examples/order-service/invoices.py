"""Writes an invoice for each order that was paid."""

import json

from common import PAID_ORDERS, broker, is_on, repeat, transaction

EVENT_IDS = is_on("EVENT_IDS")


def consume() -> None:
    with broker() as channel:
        channel.basic_qos(prefetch_count=10)
        for delivery, _, content in channel.consume(PAID_ORDERS):
            event = json.loads(content)
            with transaction() as db:
                if EVENT_IDS:
                    # In the same transaction as the invoice: both are there, or neither is.
                    db.execute("insert into handled_events values (%s) on conflict do nothing", (event["event_id"],))
                if not EVENT_IDS or db.rowcount == 1:
                    db.execute("insert into invoices (order_id) values (%s)", (event["order_id"],))
            # After any failure before this line, the broker delivers the event again.
            channel.basic_ack(delivery.delivery_tag)


repeat(consume)
