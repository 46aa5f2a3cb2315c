"""Inserts two rows in one pipeline, twice, and prints "ok" or the code of the error each time: client.py PORT"""
import sys

import psycopg

with psycopg.connect(host="127.0.0.1", port=sys.argv[1], user="postgres") as connection:
    for attempt in (1, 2):
        try:
            with connection.pipeline():
                connection.execute("insert into paid values (%s)", (attempt,))
                connection.execute("insert into paid values (%s)", (attempt + 10,))
                connection.commit()
            print("ok")
        except psycopg.Error as error:
            print(error.sqlstate)
            connection.rollback()
