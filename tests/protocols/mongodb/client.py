"""The steps of clients.ts, with PyMongo. Try it: python3 client.py URL tour"""
import sys
from contextlib import suppress

from pymongo import MongoClient, WriteConcern
from pymongo.errors import PyMongoError

client = MongoClient(sys.argv[1], maxPoolSize=1)
orders, outbox = client.shop.orders, client.shop.outbox
paid = {"$set": {"state": "paid"}}


def concerned(collection, w):
    return collection.with_options(write_concern=WriteConcern(w=w))


def tour():
    concerned(orders, "majority").insert_one({"_id": "order-1"})
    with suppress(PyMongoError):
        orders.insert_one({"_id": "order-1"})
    with suppress(PyMongoError):
        orders.insert_many([{"_id": "order-2"}, {"_id": "order-1"}])
    orders.update_one({"_id": "order-1"}, paid)
    orders.update_one({"_id": "order-9"}, paid)
    with suppress(PyMongoError):
        concerned(orders, 2).update_one({"_id": "order-2"}, paid)
    orders.find_one_and_delete({"_id": "order-2"})
    orders.find_one({"_id": "order-1"})
    transaction()
    concerned(outbox, 0).delete_one({"_id": "event-9"})
    client.shop.command("ping")


def insert():
    orders.insert_one({"_id": "order-1"})


def transaction():
    def pay(session):
        orders.insert_one({"_id": "order-3"}, session=session)
        outbox.insert_one({"_id": "event-3"}, session=session)

    with client.start_session() as session:
        session.with_transaction(pay)


def careless_transaction():
    with client.start_session() as session:
        session.start_transaction()
        orders.insert_one({"_id": "order-3"}, session=session)
        with suppress(PyMongoError):
            outbox.insert_one({"_id": "event-3"}, session=session)
        with suppress(PyMongoError):
            session.commit_transaction()


def large():
    state = "x" * 3_000_000
    orders.insert_one({"_id": "order-1", "state": state})
    assert orders.find_one({"_id": "order-1"})["state"] == state


with client:
    globals()[sys.argv[2].replace("-", "_")]()
