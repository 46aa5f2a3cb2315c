import asyncio
import json
import sys
from contextlib import suppress

import nats
from shop import for_ever, handle, serve


async def main(role):
    stream = (await nats.connect("broker", max_reconnect_attempts=-1)).jetstream()
    await stream.add_stream(name="INVOICES", subjects=["invoices"])
    loop = asyncio.get_running_loop()

    def wait_for(call):
        return asyncio.run_coroutine_threadsafe(call, loop).result()

    if role == "api":
        return await asyncio.to_thread(serve, lambda job: wait_for(stream.publish("invoices", json.dumps(job).encode())))
    subscription = await stream.pull_subscribe("invoices", "workers")

    def poll():
        with suppress(TimeoutError):
            for message in wait_for(subscription.fetch()):
                handle(message.data, lambda: wait_for(message.ack()), lambda: wait_for(message.nak(5)))

    await asyncio.to_thread(for_ever, poll)


asyncio.run(main(sys.argv[1]))
