import sys

from celery import Celery
from shop import serve, version, write_invoice

app = Celery("shop", broker="redis://broker")

# Without acks_late, a task is acknowledged before it runs, and no other worker ever gets it.
invoice = app.task(
    write_invoice,
    name="invoice",
    acks_late=version != "acks-first",
    autoretry_for=[Exception],
    retry_backoff=4,
    retry_jitter=False,
    max_retries=10,
)

if sys.argv[1] == "api":
    serve(lambda job: invoice.delay(**job))
else:
    app.worker_main(["worker", "--concurrency=2"])
