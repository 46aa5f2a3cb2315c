"""Runs statements, and prints "ok" or the code of the error for each: client.py PORT STATEMENT..."""
import sys

import pymysql

cursor = pymysql.connect(host="127.0.0.1", port=int(sys.argv[1]), user="root", database="shop").cursor()
for statement in sys.argv[2:]:
    try:
        cursor.execute(statement)
        print("ok")
    except pymysql.Error as error:
        print(error.args[0])
