import os
from urllib.request import urlopen

import pytest

URL = os.environ["SEAMPROOF_URL"]


def send(form):
    return urlopen(f"{URL}/{form}", f"name={os.environ['SEAMPROOF_ID']}".encode()).read()


def test_home_page():
    assert b"Welcome" in urlopen(URL).read()


@pytest.mark.parametrize("form", ["account", "newsletter"])
def test_signs_up(form):
    assert b"Thank you" in send(form)


def test_review():
    assert b"Thank you" in send("review")


class TestCheckout:
    def test_pays(self):
        assert b"Thank you" in send("payment")
