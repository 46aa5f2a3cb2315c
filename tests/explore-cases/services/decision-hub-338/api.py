# After pymc-labs/decision-hub#338. The row of a version is committed, and then its archive is uploaded to S3.
import os

import boto3
import psycopg
from botocore.config import Config
from flask import Flask, request

app = Flask(__name__)
s3 = boto3.client('s3', endpoint_url='http://s3:9000', region_name='us-east-1',
                  aws_access_key_id='dummy', aws_secret_access_key='dummy-secret',
                  config=Config(s3={'addressing_style': 'path'}, connect_timeout=2, read_timeout=2,
                                retries={'mode': 'standard'}))


def sql(statement, *values):
    with psycopg.connect('postgresql://app:secret@db/app', autocommit=True) as db:
        return db.execute(statement, values).fetchone()


def upload(key, body):
    try:
        s3.put_object(Bucket='packages', Key=key, Body=body)
    except s3.exceptions.NoSuchBucket:  # the first upload; moto also forgets its buckets when it is restarted
        s3.create_bucket(Bucket='packages')
        s3.put_object(Bucket='packages', Key=key, Body=body)


@app.post('/packages/<name>/<version>')
def publish(name, version):
    key, fixed = f'{name}/{version}.zip', os.environ['FIX'] == 'on'
    if sql('select 1 from versions where name = %s and version = %s', name, version):
        return {}, 409
    if fixed:
        upload(key, request.get_data())
    if not sql('insert into versions values (%s, %s, %s) on conflict do nothing returning 1', name, version, key):
        return {}, 409
    if not fixed:  # The bug: if this fails, the row points at nothing, and the version can't be published again.
        upload(key, request.get_data())
    return {}, 201


@app.get('/packages/<name>/<version>')
def download(name, version):
    row = sql('select object from versions where name = %s and version = %s', name, version)
    return s3.get_object(Bucket='packages', Key=row[0])['Body'].read() if row else ({}, 404)


app.run('0.0.0.0', 8080)
