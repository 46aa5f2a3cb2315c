import os
from urllib.request import Request, urlopen


def post(route):
    urlopen(Request(f"{os.environ['SEAMPROOF_URL']}/{route}/{os.environ['SEAMPROOF_ID']}", method="POST"))


def test_cart():
    post("cart")


def test_order():
    post("order")


def test_broken():
    post("book")
    assert False
