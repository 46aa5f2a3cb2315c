# After rq/rq#2236. A job is orphaned if the worker doesn't learn that it has dequeued it. RQ sweeps such jobs after
# 60 s, which is above the horizon.
from redis import Redis
from rq import Queue, Retry
from serve import serve

queue = Queue(connection=Redis('redis'))
serve(lambda order, path: queue.enqueue('receipt.write_receipt', order['id'], retry=Retry(max=5), job_timeout=5))
