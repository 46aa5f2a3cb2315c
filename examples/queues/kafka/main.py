import json
import sys
import time
from queue import SimpleQueue

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from shop import for_ever, handle, serve

broker = {"bootstrap.servers": "broker:9092"}


def topic():
    admin = AdminClient(broker)
    admin.create_topics([NewTopic("invoices", num_partitions=4)])["invoices"].result()


def api():
    producer = Producer(broker)

    def enqueue(job):
        outcome = SimpleQueue()
        key, value = job["email"], json.dumps(job)
        producer.produce("invoices", value, key, on_delivery=lambda error, _: outcome.put(error))
        producer.flush()
        if error := outcome.get():
            raise KafkaException(error)

    serve(enqueue)


def worker():
    # An offset is stored only once its message is handled. The client commits stored offsets in the background.
    consumer = Consumer(
        {**broker, "group.id": "invoices", "auto.offset.reset": "earliest", "enable.auto.offset.store": False}
    )
    consumer.subscribe(["invoices"])

    def read_again(message):
        time.sleep(2)
        consumer.seek(TopicPartition(message.topic(), message.partition(), message.offset()))

    def poll():
        message = consumer.poll(1)
        if message is None:
            return
        if message.error():
            raise KafkaException(message.error())
        handle(message.value(), lambda: consumer.store_offsets(message), lambda: read_again(message))

    for_ever(poll)


{"topic": topic, "api": api, "worker": worker}[sys.argv[1]]()
