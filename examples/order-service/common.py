"""What the three services share: transactions, the broker, and a small JSON server."""

import json
import os
import queue
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NoReturn

import pika
import psycopg2
from pika.adapters.blocking_connection import BlockingChannel
from psycopg2.extras import RealDictCursor

Json = dict[str, Any]
Response = tuple[int, Json]

PAID_ORDERS = "paid-orders"

_idle: queue.SimpleQueue = queue.SimpleQueue()


def is_on(safeguard: str) -> bool:
    value = os.environ[safeguard]
    if value not in ("on", "off"):
        raise SystemExit(f"{safeguard} is {value}; expected on or off")
    return value == "on"


@contextmanager
def transaction() -> Iterator[RealDictCursor]:
    """Commits at the end of the block. After any error the connection is closed, which rolls back."""
    try:
        connection = _idle.get_nowait()
    except queue.Empty:
        connection = psycopg2.connect(os.environ["DATABASE_URL"], sslmode="disable", connect_timeout=3)
    try:
        yield connection.cursor(cursor_factory=RealDictCursor)
        connection.commit()
    except BaseException:
        connection.close()
        raise
    # After a burst, idle connections would use up all that the database allows.
    if _idle.qsize() < 10:
        _idle.put(connection)
    else:
        connection.close()


@contextmanager
def broker() -> Iterator[BlockingChannel]:
    with pika.BlockingConnection(pika.URLParameters(os.environ["BROKER_URL"])) as connection:
        channel = connection.channel()
        channel.queue_declare(PAID_ORDERS, durable=True)
        channel.confirm_delivery()
        yield channel


def repeat(work: Callable[[], None]) -> NoReturn:
    while True:
        try:
            work()
        except Exception as error:
            print(f"{work.__name__} failed, and begins again: {error!r}")
        time.sleep(0.2)


def serve(port: int, route: Callable[[str, list[str], Message, Json], Response]) -> None:
    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True

        def respond(self) -> None:
            text = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            try:
                status, body = route(self.command, self.path.strip("/").split("/"), self.headers, json.loads(text or "{}"))
            except Exception as error:
                print(f"{self.command} {self.path} failed: {error!r}")
                status, body = 500, {"error": "internal"}
            content = json.dumps(body).encode()
            self.send_response(status)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        do_GET = do_POST = respond

        def log_message(self, *_: object) -> None:
            pass

    ThreadingHTTPServer.request_queue_size = 128
    ThreadingHTTPServer(("", port), Handler).serve_forever()
