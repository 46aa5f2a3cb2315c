import json
from urllib.request import Request, urlopen
from django.core.mail.backends.base import BaseEmailBackend


class Backend(BaseEmailBackend):
    """A mail provider with an HTTP API."""
    def send_messages(self, messages):
        for message in messages:
            headers = {'content-type': 'application/json', 'idempotency-key': message.to[0]}
            body = json.dumps({'to': message.to[0]}).encode()
            urlopen(Request('http://mail.example/send', body, headers), timeout=2)
        return len(messages)
