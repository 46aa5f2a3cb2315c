"""Python imports this at its start. While the file `round` beside it has a number, it notes each write to a socket with
its stack; ../notes.ts has the format. At other times its wrappers only pass calls on. It must never raise."""

import os
import sys

FOLDER = os.path.dirname(os.path.abspath(__file__))
BYTES_MAX = 65536
FRAMES_MAX = 200
RUNTIME = os.path.dirname(os.__file__) + os.sep
is_over = False
last_listed = None


def current_round():
    global is_over
    if is_over:
        return None
    try:
        descriptor = os.open(os.path.join(FOLDER, "round"), os.O_RDONLY)
        try:
            text = os.read(descriptor, 32).decode()
        finally:
            os.close(descriptor)
    except OSError:
        return None
    is_over = text == "over"
    return text if text.isdigit() else None


def stack_here():
    stack = []
    frame = sys._getframe(1)
    while frame is not None and len(stack) < FRAMES_MAX:
        code = frame.f_code
        file = code.co_filename
        if code is run_for.__code__:
            return stack + frame.f_locals["stack"]
        is_runtime = file.startswith(RUNTIME) and "-packages" not in file
        if not (is_runtime or file.startswith("<") or frame.f_globals is globals()):
            stack.append([os.path.abspath(file), frame.f_lineno, 0, code.co_name])
        frame = frame.f_back
    return stack


def name_of(connection):
    """The next connection may get the same `id`. If two share a name all the same, fewer lines are certain."""
    ways = (
        lambda: connection.info.backend_pid,
        lambda: connection.getsockname(),
        lambda: connection.get_extra_info("sockname"),
        lambda: type(connection).__name__,
    )
    for way in ways:
        try:
            return "%d %s" % (id(connection), way())
        except Exception:
            pass


def loaded_modules(number):
    """Nothing unless they are wanted, and this round has not listed them all yet."""
    global last_listed
    state = (number, len(sys.modules))
    if state == last_listed or not os.path.exists(os.path.join(FOLDER, "modules")):
        return []
    last_listed = state
    modules = [one for one in list(sys.modules.values()) if issubclass(type(one), type(sys))]
    # `getattr` would load a lazy module.
    files = [object.__getattribute__(one, "__dict__").get("__file__") for one in modules]
    return [file for file in files if isinstance(file, str) and not file.startswith(RUNTIME)]


def note(connection, describe):
    try:
        number = current_round()
        fields = number and describe()
        if not fields:
            return
        import json

        line = json.dumps(dict(fields, socket=name_of(connection), stack=stack_here())) + "\n"
        modules = loaded_modules(number)
        if modules:
            line += json.dumps({"modules": modules}) + "\n"
        file = os.path.join(FOLDER, "notes", "%s-%d-%s" % (number, os.getpid(), PROCESS))
        descriptor = os.open(file, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o644)
        try:
            os.write(descriptor, line.encode())
        finally:
            os.close(descriptor)
    except Exception:
        pass


def of_bytes(data, length=None):
    import binascii

    first = bytes(memoryview(data).cast("B")[: min(BYTES_MAX, BYTES_MAX if length is None else length)])
    return {"bytes": binascii.b2a_base64(first).decode()}


def of_text(query, **more):
    text = query if isinstance(query, str) else bytes(query).decode("utf8", "replace")
    return dict(more, sql=text[:BYTES_MAX])


def wrap(owner, name, after):
    """`after` gets the object, the result and the arguments of each call that has succeeded."""
    import functools

    # `getattr` would put the original into the cache of the type's methods.
    original = next((vars(one)[name] for one in owner.__mro__ if name in vars(one)), None)
    if original is None:
        return

    @functools.wraps(original)
    def noting(*given, **named):
        try:
            result = original(*given, **named)
        except BaseException as error:
            # The traceback stays as it would be without this wrapper.
            error.__traceback__ = error.__traceback__.tb_next
            raise
        if not is_over:
            try:
                after(given[0], result, *given[1:])
            except Exception:
                pass
        return result

    try:
        setattr(owner, name, noting)
    except TypeError:
        # A type of C, whose subclass would change what the application gets. Nothing has looked this method up yet.
        import gc

        gc.get_referents(owner.__dict__)[0][name] = noting


def sent_some(connection, length, data, *_):
    note(connection, lambda: of_bytes(data, length))


def sent_all(connection, _result, data, *_):
    note(connection, lambda: of_bytes(data))


def in_socket(module):
    wrap(module.socket, "send", sent_some)
    wrap(module.socket, "sendall", sent_all)


def in_ssl(module):
    # `sendall` calls `send`.
    wrap(module.SSLSocket, "send", sent_some)
    wrap(module.SSLObject, "write", sent_some)


def in_uvloop(module):
    for transport in (module.UVStream, module._SSLProtocolTransport):
        wrap(transport, "write", sent_all)


def in_psycopg2(module):
    """libpq writes by itself, so the statements stand for the bytes."""
    cursor, connection = module.cursor, module.connection
    for name in ("execute", "executemany", "callproc"):
        more = {"isRepeated": True} if name == "executemany" else {}
        wrap(cursor, name, lambda one, *_, more=more: note(one.connection, lambda: of_text(one.query, **more)))
    for name in ("commit", "rollback"):
        wrap(connection, name, lambda one, *_, text=name.upper(): note(one, lambda: of_text(text)))


def in_psycopg(module):
    def sent(cursor, query):
        note(cursor.connection, lambda: of_text(query.query))

    # Those that bind on the client, as Django's do, have a method of their own.
    for name in ("Cursor", "AsyncCursor", "ClientCursor", "AsyncClientCursor"):
        if hasattr(module, name):
            wrap(getattr(module, name), "_execute_send", lambda one, _, query, *__: sent(one, query))
    for cursor in (module.Cursor, module.AsyncCursor):
        wrap(cursor, "_send_query_prepared", lambda one, _, _name, query, *__: sent(one, query))
    for connection in (module.Connection, module.AsyncConnection):
        wrap(connection, "_exec_command", lambda one, _, command, *__: note(one, lambda: of_command(one, command)))


def of_command(connection, command):
    return of_text(command.as_bytes(connection) if hasattr(command, "as_bytes") else command)


def run_for(stack, work, given, named):
    return work(*given, **named)


def in_threads(module):
    """Work in a pool, as of `asyncio.to_thread` and `sync_to_async`, inherits the stack that has asked for it."""
    import functools

    original = module.ThreadPoolExecutor.submit

    @functools.wraps(original)
    def submit(*given, **named):
        if len(given) < 2 or current_round() is None:
            return original(*given, **named)
        return original(given[0], run_for, stack_here(), given[1], given[2:], named)

    module.ThreadPoolExecutor.submit = submit


PATCHES = {
    "socket": in_socket,
    "ssl": in_ssl,
    "uvloop.loop": in_uvloop,
    "psycopg2._psycopg": in_psycopg2,
    "psycopg": in_psycopg,
    "concurrent.futures.thread": in_threads,
}


def patch(name, module):
    try:
        PATCHES.pop(name)(module)
    except Exception:
        pass


class AfterImport:
    """Imports nothing itself: gevent, for one, must come before `ssl`."""

    def __init__(self):
        self.asked = set()

    def find_spec(self, name, path=None, target=None):
        if name not in PATCHES or name in self.asked:
            return None
        self.asked.add(name)
        try:
            finders = [one for one in sys.meta_path if hasattr(one, "find_spec")]
            spec = next(filter(None, (one.find_spec(name, path, target) for one in finders)), None)
        finally:
            self.asked.discard(name)
        loader = getattr(spec, "loader", None)
        # Other loaders may serve many modules.
        if type(loader).__name__ in ("SourceFileLoader", "ExtensionFileLoader"):
            load = loader.exec_module

            def exec_module(module):
                load(module)
                patch(name, module)

            loader.exec_module = exec_module
        return spec


def run_hidden():
    """The `sitecustomize` that this file hides."""
    from importlib import machinery, util

    places = [os.path.abspath(one) for one in sys.path]
    at = places.index(FOLDER) if FOLDER in places else -1
    spec = machinery.PathFinder.find_spec("sitecustomize", sys.path[at + 1 :])
    if at >= 0:
        del sys.path[at]
    if spec is not None and spec.loader is not None:
        sys.modules["sitecustomize"] = util.module_from_spec(spec)
        spec.loader.exec_module(sys.modules["sitecustomize"])


if sys.version_info >= (3, 5):
    # Containers have the same process ids at each start.
    PROCESS = os.urandom(8).hex()
    current_round()
    if not is_over:
        sys.meta_path.insert(0, AfterImport())
        for known in [one for one in PATCHES if one in sys.modules]:
            patch(known, sys.modules[known])
    run_hidden()
