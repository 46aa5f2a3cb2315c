"""Does with nats-py what client.mjs does with nats.js, and prints what it saw as JSON: client.py ACTION PORT STREAM"""

import asyncio
import json
import sys
from collections.abc import Awaitable

import nats
from nats.aio.client import Client
from nats.js.api import ConsumerConfig

action, port, stream = sys.argv[1:]


async def succeeds(request: Awaitable[object]) -> bool:
    try:
        await request
    except (nats.errors.Error, asyncio.CancelledError):
        return False
    return True


async def tour(connection: Client) -> list[str]:
    jetstream = connection.jetstream()
    news = await connection.subscribe("news")
    await connection.publish("news", b"a")
    seen = [await news.next_msg(20)]

    async def respond(message: nats.aio.msg.Msg) -> None:
        await message.respond(b"b")

    await connection.subscribe("prices.*", cb=respond)
    seen.append(await connection.request("prices.17", timeout=20))
    await succeeds(connection.request("missing", timeout=20))
    await connection.subscribe("silent")
    await succeeds(connection.request("silent", timeout=0.2))

    await jetstream.publish(f"{stream}.17.paid", b"c", headers={"Nats-Msg-Id": "event-c"})
    await jetstream.publish(f"{stream}.17.paid", b"c", headers={"Nats-Msg-Id": "event-c"})
    await succeeds(jetstream.publish(f"{stream}.18.paid", b"refused", headers={"Nats-Expected-Last-Sequence": "7"}))
    pulling = await jetstream.pull_subscribe("", "pulling", stream)
    seen += await pulling.fetch(timeout=20)
    await seen[-1].nak()
    seen += await pulling.fetch(timeout=20)
    await seen[-1].ack_sync(20)

    pushed = await jetstream.subscribe(f"{stream}.>", durable="pushed", stream=stream)
    seen.append(await pushed.next_msg(20))
    await seen[-1].ack()
    await connection.flush()
    return [message.data.decode() for message in seen]


async def publish(connection: Client) -> list[bool]:
    send = connection.jetstream().publish
    return [await succeeds(send(f"{stream}.new", str(id).encode(), headers={"Nats-Msg-Id": str(id)})) for id in range(30)]


async def consume(connection: Client) -> list[object]:
    """Takes the first message, and tells whether the connection outlived its ack."""
    config = ConsumerConfig(ack_wait=1, max_ack_pending=1)
    [message] = await (await connection.jetstream().pull_subscribe("", "one", stream, config)).fetch(timeout=20)
    return [message.data.decode(), await succeeds(message.ack_sync(3))]


async def main() -> None:
    connection = await nats.connect(f"nats://shop:secret@127.0.0.1:{port}", allow_reconnect=False)
    await connection.jetstream().add_stream(name=stream, subjects=[f"{stream}.>"])
    print(json.dumps(await {"tour": tour, "publish": publish, "consume": consume}[action](connection)))
    await connection.close()


asyncio.run(main())
