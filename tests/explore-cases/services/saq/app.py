# SAQ's sweeper takes a dead worker's job off every list, waits 5 s, and then queues it again. A kill in between loses
# the job.
import asyncio
from saq import Queue
from receipt import write_receipt

queue = Queue.from_url('redis://redis')


async def receipt(ctx, *, order_id):
    await asyncio.to_thread(write_receipt, order_id)

settings = {'queue': queue, 'functions': [receipt], 'concurrency': 2, 'timers': {'sweep': 1}}

if __name__ == '__main__':
    from aiohttp import web

    async def order(request):
        order_id = (await request.json())['id']
        await queue.enqueue('receipt', key=order_id, order_id=order_id, retries=10, timeout=2, ttl=-1)
        return web.Response(status=201)

    app = web.Application()
    app.router.add_post('/orders', order)
    web.run_app(app, port=8080)
