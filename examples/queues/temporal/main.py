import asyncio
import sys
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

from temporalio import activity, workflow
from temporalio.client import Client
from temporalio.worker import Worker

with workflow.unsafe.imports_passed_through():
    from shop import serve, write_invoice


@activity.defn
def invoice(job: dict) -> None:
    write_invoice(**job)


@workflow.defn
class Order:
    @workflow.run
    async def run(self, job: dict) -> None:
        # This timeout has no default.
        await workflow.execute_activity(invoice, job, start_to_close_timeout=timedelta(seconds=10))


async def main(role):
    client = await Client.connect("broker:7233")
    loop = asyncio.get_running_loop()

    def enqueue(job):
        start = client.start_workflow(Order.run, job, id=f"order-{job['email']}", task_queue="invoices")
        asyncio.run_coroutine_threadsafe(start, loop).result()

    if role == "api":
        await asyncio.to_thread(serve, enqueue)
    else:
        threads = ThreadPoolExecutor(100)
        await Worker(
            client, task_queue="invoices", workflows=[Order], activities=[invoice], activity_executor=threads
        ).run()


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1]))
