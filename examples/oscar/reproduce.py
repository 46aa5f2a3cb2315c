"""Two guests order the last copy, first in turn and then at once. reproduce.sh provides the database."""
import re, socket, subprocess, sys, urllib.parse, urllib.request
from concurrent.futures import ThreadPoolExecutor

listener = socket.create_server(("127.0.0.1", 0))
shop = f"http://127.0.0.1:{listener.getsockname()[1]}"


def sql(statement):
    return subprocess.check_output(["psql", "-Atc", statement], text=True).strip()


def guest(name):
    """Goes through the checkout, and returns the click on "Place order"."""
    browser = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(), urllib.request.ProxyHandler({}))

    def form(page, target=None, **fields):
        html = browser.open(shop + page, timeout=60).read().decode()
        fields["csrfmiddlewaretoken"] = re.search(r'name="csrfmiddlewaretoken" value="(\w+)"', html)[1]
        return lambda: browser.open(shop + (target or page), urllib.parse.urlencode(fields).encode(), timeout=60).url

    form("/accounts/login/", "/basket/add/1/", quantity=1)()
    form("/checkout/", username=f"{name}@customer.example", options="anonymous")()
    form("/checkout/shipping-address/", first_name=name, last_name="Smith", line1="1 High Street", line4="London", postcode="N1 9GU")()
    return form("/checkout/preview/", action="place_order")


def is_oversold(threads):
    sql("update partner_stockrecord set num_allocated = 0")
    with ThreadPoolExecutor(threads) as pool:
        pages = list(pool.map(lambda click: click(), [guest("ann"), guest("bob")]))
    both_ordered = all(page.endswith("/thank-you/") for page in pages)
    return both_ordered and sql("select num_allocated > num_in_stock from partner_stockrecord") == "t"


options = ["--bind", f"fd://{listener.fileno()}", "--workers", "2", "--preload", "--log-level", "warning"]
application = "django.core.wsgi:get_wsgi_application()"
server = subprocess.Popen([sys.executable, "-m", "gunicorn", *options, application], pass_fds=[listener.fileno()])
try:
    for how, threads, tries in ("in turn", 1, 2), ("at once", 2, 10):
        print(f"{how}: sold twice in {sum(is_oversold(threads) for _ in range(tries))} of {tries} tries")
finally:
    server.terminate()
    server.wait()
