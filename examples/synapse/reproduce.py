"""Ann sends three messages. For the second, a relay drops the response to the COMMIT. reproduce.sh provides the database."""
import contextlib, http.client, json, os, socket, subprocess, sys, threading, time

import yaml

folder, port = sys.argv[1], int(os.environ["PORT"])
listener = socket.create_server(("127.0.0.1", 0))
drops_next = threading.Event()


def in_thread(function, *args):
    threading.Thread(target=function, args=args, daemon=True).start()


def relay(synapse):
    database, drops, has_event = socket.create_connection(("127.0.0.1", os.environ["PGPORT"])), False, False

    def respond():
        with contextlib.suppress(OSError):
            while (response := database.recv(65536)) and not drops:
                synapse.sendall(response)
            synapse.shutdown(socket.SHUT_RDWR)

    in_thread(respond)
    with contextlib.suppress(OSError), database:
        while request := synapse.recv(65536):
            has_event |= drops_next.is_set() and b"INSERT INTO event_json" in request
            if has_event and b"COMMIT\0" in request:
                drops = True
                drops_next.clear()
            database.sendall(request)


def accept():
    while True:
        in_thread(relay, listener.accept()[0])


def call(token, method, path, body=None):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    headers = {"authorization": f"Bearer {token}"} if token else {}
    connection.request(method, f"/_matrix/client/v3{path}", None if body is None else json.dumps(body), headers)
    response = connection.getresponse()
    return {"status": response.status, **json.load(response)}


def register(name):
    account = {"username": name, "password": "test-only", "auth": {"type": "m.login.dummy"}}
    return call(None, "POST", "/register", account)["access_token"]


def texts(events):
    return [event["content"]["body"] for event in events if event["type"] == "m.room.message"]


in_thread(accept)
config = yaml.safe_load(open("homeserver.yaml"))
config["listeners"][0].update(port=port, bind_addresses=["127.0.0.1"])
config["database"]["args"].update(host="127.0.0.1", port=listener.getsockname()[1], user=os.environ["PGUSER"])
config.update(media_store_path=f"{folder}/media")
yaml.safe_dump(config, open(f"{folder}/homeserver.yaml", "w"))
log = open(f"{folder}/synapse.log", "w")
server = subprocess.Popen([sys.executable, "-m", "synapse.app.homeserver", "-c", f"{folder}/homeserver.yaml"], stderr=log)
try:
    while True:
        if server.poll() is not None:
            sys.exit(open(log.name).read())
        with contextlib.suppress(ConnectionError):
            ann, bob = register("ann"), register("bob")
            break
        time.sleep(1)
    room = call(ann, "POST", "/createRoom", {"preset": "public_chat"})["room_id"]
    call(bob, "POST", f"/join/{room}", {})
    since = call(bob, "GET", "/sync")["next_batch"]
    for text in ("first", "second", "third"):
        if text == "second":
            drops_next.set()
        path, message = f"/rooms/{room}/send/m.room.message/{text}", {"msgtype": "m.text", "body": text}
        statuses = [call(ann, "PUT", path, message)["status"]]
        if statuses != [200]:
            statuses.append(call(ann, "PUT", path, message)["status"])
        synced = call(bob, "GET", f"/sync?timeout=3000&since={since}")
        since = synced["next_batch"]
        timeline = synced.get("rooms", {}).get("join", {}).get(room, {}).get("timeline", {})
        print(f"{text}: Ann gets {statuses}, Bob's /sync has {texts(timeline.get('events', []))}, limited: {timeline.get('limited', False)}")
    print("/messages has", texts(call(bob, "GET", f"/rooms/{room}/messages?dir=b")["chunk"])[::-1])
finally:
    server.kill()
