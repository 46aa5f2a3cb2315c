"""The steps of clients.ts, with librdkafka. Try it: python3 client.py PORT TOPIC tour"""
import sys
from contextlib import suppress

from confluent_kafka import Consumer, KafkaException, Producer

port, topic, steps = sys.argv[1:]
common = {
    "bootstrap.servers": f"127.0.0.1:{port}",
    "client.id": "shop",
    "security.protocol": "SASL_PLAINTEXT",
    "sasl.mechanism": "PLAIN",
    "sasl.username": "shop-user",
    "sasl.password": "shop-secret",
}


def send(producer, key):
    producer.produce(topic, key=key, value="paid" * 50)
    producer.flush()


def consume(protocol):
    settings = {"group.id": f"{topic}-billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    consumer = Consumer({**common, **settings, "group.protocol": protocol})
    consumer.subscribe([topic])
    offsets = []
    while True:
        message = consumer.poll()
        if message.error():
            continue
        offsets.append(message.offset())
        with suppress(KafkaException):
            consumer.commit(message, asynchronous=False)
            consumer.close()
            return offsets


if steps.startswith("consume"):
    print(consume("classic" if steps == "consume" else "consumer"))
    sys.exit()
send(Producer({**common, "enable.idempotence": steps == "send-idempotently"}), "order-1")
if steps == "tour":
    send(Producer({**common, "acks": 1, "compression.type": "gzip"}), "order-2")
    send(Producer({**common, "acks": 0}), "order-3")
    transactional = Producer({**common, "transactional.id": topic})
    transactional.init_transactions()
    for end in ("commit", "abort"):
        transactional.begin_transaction()
        send(transactional, f"order-{end}")
        getattr(transactional, f"{end}_transaction")()
print([])
