"""The worker of service.mjs, with Python's smtplib, STARTTLS and AUTH."""
import os
import smtplib
import socket
import ssl
import time
from email.message import EmailMessage

connection = None
trust = ssl.create_default_context()


def redis(*words):
    global connection
    connection = connection or socket.create_connection(('redis', 6379)).makefile('rw', newline='')
    try:
        connection.write(f'*{len(words)}\r\n' + ''.join(f'${len(word)}\r\n{word}\r\n' for word in words))
        connection.flush()
        head = connection.readline()
        if head == '':
            raise ConnectionError('Redis has closed the connection')
        return connection.readline().strip() if head[0] == '$' and head[1] != '-' else None
    except OSError:
        connection = None
        raise


def send(address):
    mail = EmailMessage()
    mail['From'], mail['To'], mail['Subject'] = 'shop@shop.example', address, 'Grüß dich'
    mail.set_content(f'Hello {address}')
    with smtplib.SMTP(os.environ['SMTP_HOST'], int(os.environ['SMTP_PORT']), local_hostname='worker') as server:
        server.starttls(context=trust)
        server.login('shop', 'only-in-the-source-7')
        server.send_message(mail)


def persist(work, *arguments):
    while True:
        try:
            return work(*arguments)
        except OSError as error:
            print(repr(error), flush=True)
            time.sleep(0.1)


while True:
    address = persist(redis, 'SPOP' if os.environ['MISTAKE'] == 'takes-first' else 'SRANDMEMBER', 'outbox')
    if address is not None:
        persist(send, address)
        persist(redis, 'SREM', 'outbox', address)
    time.sleep(0.1)
