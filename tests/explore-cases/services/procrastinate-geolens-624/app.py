# After geolens-io/geolens#624. The bug: nothing takes up a job that stays `doing`.
import asyncio
import os
import sys
import procrastinate
from receipt import write_receipt
from serve import serve

role = sys.argv[1]
Connector = procrastinate.PsycopgConnector if role == 'worker' else procrastinate.SyncPsycopgConnector
app = procrastinate.App(connector=Connector(conninfo='postgres://app:secret@db/app', min_size=1, kwargs={}))


@app.task(name='receipt', retry=5)
def receipt(order_id):
    write_receipt(order_id)


async def retry_stalled():
    while os.environ['FIX'] == 'on':
        await asyncio.sleep(1)
        try:
            for job in await app.job_manager.get_stalled_jobs(seconds_since_heartbeat=3):
                await app.job_manager.retry_job(job)
        except Exception as error:
            print('sweep failed:', error)


async def work():
    async with app.open_async():
        sweep = asyncio.create_task(retry_stalled())
        await app.run_worker_async(fetch_job_polling_interval=1, update_heartbeat_interval=1, stalled_worker_timeout=3)
        sweep.cancel()

if role == 'worker':
    asyncio.run(work())
else:
    with app.open():
        if role == 'migrate':
            app.schema_manager.apply_schema()
        else:
            serve(lambda order, path: receipt.defer(order_id=order['id']))
