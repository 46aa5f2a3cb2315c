import psycopg


def write_receipt(order_id):
    """Idempotent: a second call changes nothing."""
    with psycopg.connect('postgres://app:secret@db/app', autocommit=True) as db:
        db.execute('insert into receipts values (%s) on conflict do nothing', [order_id])
