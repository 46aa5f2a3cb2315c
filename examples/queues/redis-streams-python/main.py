import json
import sys
import uuid
from contextlib import suppress

from redis import Redis, ResponseError
from shop import for_ever, handle, serve

redis = Redis(host="broker", protocol=2)
me = str(uuid.uuid4())
# Redis has no default for this.
lease_ms = 60_000


def poll():
    abandoned = redis.xautoclaim("invoices", "workers", me, lease_ms, count=10)[1]
    fresh = redis.xreadgroup("workers", me, {"invoices": ">"}, count=1, block=1000)
    for entry, fields in abandoned + (fresh[0][1] if fresh else []):
        handle(fields[b"job"], lambda: redis.xack("invoices", "workers", entry))


if sys.argv[1] == "api":
    serve(lambda job: redis.xadd("invoices", {"job": json.dumps(job)}))
else:
    with suppress(ResponseError):
        redis.xgroup_create("invoices", "workers", "0", mkstream=True)
    for_ever(poll)
