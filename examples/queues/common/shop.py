"""What the pipelines in Python share: the API, and the handler of a job in its four versions."""

import json
import os
import time
import traceback
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg

version = os.environ["VERSION"]


def serve(enqueue):
    """Passes each order to `enqueue`."""

    class Orders(BaseHTTPRequestHandler):
        def do_POST(self):
            try:
                enqueue(json.loads(self.rfile.read(int(self.headers["content-length"]))))
            except Exception:
                traceback.print_exc()
                return self.send_error(503)
            self.send_response(202)
            self.send_header("content-length", "0")
            self.end_headers()

    ThreadingHTTPServer(("0.0.0.0", 8080), Orders).serve_forever()


def write_invoice(email, cents):
    insert = "insert into invoices (email, cents, idempotency_key) values (%s, %s, %s)"
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as db:
        if version == "checks-first":
            # The bug: if the worker stalls after this check until its lease ends, another one passes it too.
            if not db.execute("select 1 from invoices where email = %s", [email]).fetchone():
                db.execute(insert, [email, cents, None])
        elif version == "fails-on-duplicate":
            # The bug: a job that comes a second time breaks the unique key, each time.
            db.execute(insert, [email, cents, email])
        else:
            db.execute(f"{insert} on conflict do nothing", [email, cents, email])


def handle(text, acknowledge, retry=lambda: None):
    """For queues whose consumers acknowledge. Without `retry`, a failed job waits until its lease ends."""
    if version == "acks-first":
        # The bug: what fails after this is never tried again.
        acknowledge()
    try:
        write_invoice(**json.loads(text))
    except psycopg.Error:
        traceback.print_exc()
        return None if version == "acks-first" else retry()
    if version != "acks-first":
        acknowledge()


def for_ever(poll):
    while True:
        try:
            poll()
        except Exception:
            traceback.print_exc()
            time.sleep(1)
