"""Writes the same objects as service.mjs, with boto3."""
import contextlib
import io
import os
import time
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import boto3
from boto3.s3.transfer import TransferConfig
from botocore.config import Config


def client(style, endpoint='http://s3:8333'):
    config = Config(s3={'addressing_style': style}, retries={'total_max_attempts': 1})
    return boto3.client('s3', endpoint_url=endpoint, config=config, verify=os.environ['SSL_CERT_FILE'])


s3 = client('path')
by_host = client('virtual')
# boto3 sends aws-chunked only with TLS.
outside = client('virtual', 'https://s3.cloud.example')


def publish(id):
    def at(name):
        return {'Bucket': 'files', 'Key': f'{id}/{name}'}

    with contextlib.suppress(Exception):
        s3.put_object(**at('plain'), Body=b'a')
    s3.put_object(**at('streamed'), Body=io.BytesIO(bytes(70_000)))
    by_host.put_object(**at('hosted'), Body=b'abc')
    url = s3.generate_presigned_url('put_object', {**at('presigned'), 'ContentType': 'text/plain'})
    urllib.request.urlopen(urllib.request.Request(url, b'abcd', {'Content-Type': 'text/plain'}, method='PUT')).close()
    in_parts = TransferConfig(multipart_threshold=5 * 2**20, multipart_chunksize=5 * 2**20)
    s3.upload_fileobj(io.BytesIO(bytes(6_000_000)), **at('parts'), Config=in_parts)
    for name in ['draft', 'a&b', 'c d']:
        s3.put_object(**at(name), Body=b'abcde')
    s3.copy_object(**at('copied'), CopySource=at('c d'))
    s3.put_object_tagging(**at('copied'), Tagging={'TagSet': [{'Key': 'state', 'Value': 'final'}]})
    s3.delete_object(**at('draft'))
    by_host.delete_objects(Bucket='files', Delete={'Objects': [{'Key': at(name)['Key']} for name in ['a&b', 'c d']]})
    outside.put_object(**at('mirrored'), Body=io.BytesIO(bytes(600)))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer(200)

    def do_POST(self):
        publish(self.path[1:])
        self.answer(201)

    def answer(self, status):
        self.send_response(status)
        self.send_header('Content-Length', '0')
        self.end_headers()


# The server listens before it can store anything.
while True:
    with contextlib.suppress(Exception):
        s3.create_bucket(Bucket='files')
    with contextlib.suppress(Exception):
        s3.put_object(Bucket='files', Key='probe', Body=b'a')
        break
    time.sleep(0.2)

ThreadingHTTPServer(('', 8080), Handler).serve_forever()
