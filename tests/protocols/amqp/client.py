"""Does with pika what client.mjs does with amqplib, and prints what it saw as JSON: client.py ACTION PORT QUEUE"""

import json
import sys
from contextlib import suppress

import pika
from pika.exceptions import AMQPError

action, port, queue = sys.argv[1:]
connection = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(port)))
plain = connection.channel()
plain.queue_declare(queue, durable=True)


def confirmed(channel, exchange: str, key: str, text: str, mandatory: bool = False, **properties: object) -> bool:
    try:
        channel.basic_publish(exchange, key, text, pika.BasicProperties(**properties), mandatory)
    except AMQPError:
        return False
    return True


def tour() -> list[str]:
    plain.basic_publish("", queue, "a")
    plain.queue_declare(queue, passive=True)
    confirming = connection.channel()
    confirming.confirm_delivery()
    confirmed(confirming, "", queue, "b", delivery_mode=2, message_id="event-b")
    confirmed(confirming, "amq.topic", "order.17.paid", "returned", mandatory=True)
    seen = [plain.basic_get(queue), plain.basic_get(queue)]
    plain.basic_ack(seen[1][0].delivery_tag, multiple=True)
    plain.basic_get(queue)

    atomic = connection.channel()
    atomic.tx_select()
    atomic.basic_publish("", queue, "c")
    atomic.tx_commit()
    atomic.basic_publish("", queue, "rolled back")
    atomic.tx_rollback()
    atomic.tx_commit()

    for message in plain.consume(queue):
        seen.append(message)
        if message[0].redelivered:
            plain.basic_ack(message[0].delivery_tag)
            break
        plain.basic_nack(message[0].delivery_tag)
    plain.queue_declare(queue, passive=True)
    confirmed(confirming, "missing", "", "refused")
    return [body.decode() for _, _, body in seen]


def publish() -> list[bool]:
    plain.confirm_delivery()
    return [confirmed(plain, "", queue, str(id), delivery_mode=2, message_id=str(id)) for id in range(30)]


def consume() -> list[object]:
    """Takes one message, and tells whether the connection outlived its ack."""
    plain.basic_qos(prefetch_count=1)
    delivery, _, body = next(plain.consume(queue))
    try:
        plain.basic_ack(delivery.delivery_tag)
        plain.queue_declare(queue, passive=True)
    except AMQPError:
        return [body.decode(), False]
    return [body.decode(), True]


print(json.dumps({"tour": tour, "publish": publish, "consume": consume}[action]()))
with suppress(AMQPError):
    connection.close()
