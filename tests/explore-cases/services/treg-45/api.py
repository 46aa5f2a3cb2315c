# After superdesigndev/treg#45. The bug: a webhook's handler looks for a payment, and credits it if it finds none.
import json
import os
from urllib.request import Request, urlopen
from sqlalchemy import create_engine, text
from serve import serve

engine = create_engine('postgresql+psycopg://app:secret@db/app', pool_pre_ping=True)
if os.environ['FIX'] == 'on':
    with engine.begin() as db:
        db.execute(text('create unique index if not exists once on credits (payment)'))


def handle(body, path):
    if path == '/orders':
        headers = {'content-type': 'application/json', 'idempotency-key': body['id']}
        urlopen(Request('http://pay.example/charges', json.dumps(body).encode(), headers), timeout=2)
        return
    with engine.begin() as db:  # the webhook: look, then insert
        if not db.execute(text('select 1 from credits where payment = :payment'), body).first():
            db.execute(text('insert into credits (payment, cents) values (:payment, 500)'), body)

serve(handle)
