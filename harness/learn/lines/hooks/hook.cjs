// Node.js loads this before the application. While the file `round` beside it has a number, it notes each write to a
// socket with its stack; ../notes.ts has the format. At other times it changes nothing. It must run in old versions,
// and must never throw.
/** Old versions don't know the prefix `node:`. */
const builtIn = (name) => require(name);
const fs = builtIn('fs');
const path = builtIn('path');

const { appendFileSync, readFileSync } = fs;
const lookEveryMs = 50;
const bytesMax = 65536;
const framesMax = 200;
/** What these deliver may be for any caller, and not only for the one who has opened them. */
const longLived = /^(?:(?:TCP|TLS|PIPE|UDP|TCPSERVER|PIPESERVER)WRAP|HTTP2SESSION|JSSTREAM|MESSAGEPORT|WORKER)$/;

function quietly(work) {
  try {
    return work();
  } catch (_error) {
    return undefined;
  }
}

const asTheyAre = (_error, calls) => calls;

/** Without the awaiting callers that V8 adds: the causes of a callback have them all, and in their order. */
function callsBelow(top) {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.prepareStackTrace = asTheyAre;
    Error.stackTraceLimit = framesMax;
    const holder = {};
    Error.captureStackTrace(holder, top);
    return holder.stack.filter((call) => !call.isAsync());
  } finally {
    Error.prepareStackTrace = prepareStackTrace;
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** A loader may have compiled a file in memory. Then only the inspector knows its source map. */
function openScripts(note) {
  const ids = new Map();
  const parsed = [];
  let session;
  const inspect = () => {
    session = new (builtIn('inspector').Session)();
    session.connect();
    session.on('Debugger.scriptParsed', ({ params }) => parsed.push(params));
    session.post('Debugger.enable');
    session.post('Debugger.setSkipAllPauses', { skip: true });
  };
  const fileOf = (url) => (url.startsWith('file:') ? builtIn('url').fileURLToPath(url) : url.replace(/\?.*/, ''));
  const describe = (url, hash) => {
    const file = fileOf(url);
    const stored = quietly(() => readFileSync(file));
    if (stored && builtIn('crypto').createHash('sha256').update(stored).digest('hex') === hash) return { file };
    if (session === undefined) inspect();
    const same = parsed.filter((one) => (hash ? one.hash === hash : quietly(() => fileOf(one.url)) === file));
    if (new Set(same.map((one) => one.hash)).size !== 1) return {};
    if (same[0].sourceMapURL) return { file, map: same[0].sourceMapURL };
    // Without their types, and with a wrapper or a comment at the end, the lines stay where they were.
    return stored && Math.abs(same[0].endLine - String(stored).split('\n').length) <= 3 ? { file } : {};
  };
  return {
    idOf(url, call) {
      const hash = call.getScriptHash ? call.getScriptHash() : '';
      const key = url + hash;
      if (!ids.has(key)) {
        ids.set(key, ids.size);
        note(
          Object.assign(
            { script: ids.get(key) },
            quietly(() => describe(url, hash)),
          ),
        );
      }
      return ids.get(key);
    },
    close: () => quietly(() => session.disconnect()),
  };
}

/** Only the inspector lists ES modules, but it forgets a CommonJS script that has left no function behind. */
function loadedModules() {
  const urls = Object.keys(require.cache);
  const session = new (builtIn('inspector').Session)();
  session.connect();
  session.on('Debugger.scriptParsed', ({ params }) => urls.push(quietly(() => decodeURI(params.url)) || params.url));
  session.post('Debugger.enable');
  session.disconnect();
  return urls.filter((url) => !/^node:|\/node_modules\//.test(url)).map((url) => url.replace(/\?.*/, ''));
}

/** Returns the function that undoes it. */
function begin(round) {
  const { createHook, executionAsyncResource } = builtIn('async_hooks');
  const { prototype } = builtIn('net').Socket;
  const file = path.join(__dirname, 'notes', `${round}-${builtIn('crypto').randomBytes(8).toString('hex')}`);
  const note = (value) => appendFileSync(file, `${JSON.stringify(value)}\n`);
  if (fs.existsSync(path.join(__dirname, 'modules'))) quietly(() => note({ modules: loadedModules() }));
  const scripts = openScripts(note);
  /** By promise, timer, socket and so on: the stack that has made it, and the cause of that. */
  const causes = new WeakMap();
  const sockets = new WeakMap();
  let count = 0;
  let isBusy = false;
  let isOver = false;
  let lastStack = '';

  function init(id, type, _trigger, resource) {
    if (isBusy) return;
    quietly(() => {
      const cause = { calls: callsBelow(init), parent: causes.get(executionAsyncResource()) };
      if (type !== 'PROMISE') cause.gate = id;
      if (longLived.test(type)) cause.handle = resource;
      causes.set(resource, cause);
    });
  }

  function framesOf(calls) {
    const frames = [];
    for (const call of calls) {
      const url = call.getScriptNameOrSourceURL();
      if (!url || !/^(?:\/|[\w-]+:\/\/)/.test(url) || url === __filename) continue;
      const script = scripts.idOf(url, call);
      const name = (call.isConstructor() ? 'new ' : '') + (call.getFunctionName() || '');
      const start = call.getEnclosingLineNumber
        ? [call.getEnclosingLineNumber(), call.getEnclosingColumnNumber()]
        : name;
      frames.push({
        within: `${script} ${start}`,
        frame: [script, call.getLineNumber(), call.getColumnNumber(), name],
      });
    }
    return frames;
  }

  function stackOf(calls, socket) {
    const stack = [];
    let resumed;
    const own = socket._handle ? [socket._handle, socket._handle._parent] : [];
    let cause = { calls, parent: causes.get(executionAsyncResource()) };
    for (; cause !== undefined && stack.length < framesMax; cause = cause.parent) {
      if (cause.handle !== undefined && !own.includes(cause.handle)) break;
      if (cause.gate !== undefined) stack.push({ gate: cause.gate, isOpening: cause.handle !== undefined });
      if (cause.frames === undefined) cause.frames = framesOf(cause.calls);
      for (const [at, { within, frame }] of cause.frames.entries()) {
        // Otherwise it is the earlier line at which the same call has waited.
        if (at > 0 || within !== resumed) stack.push(frame);
        resumed = within;
      }
    }
    return stack;
  }

  function noteWrite(socket, chunk, encoding, top) {
    if (socket.server || socket._isStdio || !(typeof chunk === 'string' || ArrayBuffer.isView(chunk))) return;
    const bytes =
      typeof chunk === 'string'
        ? Buffer.from(chunk.slice(0, bytesMax), typeof encoding === 'string' ? encoding : 'utf8')
        : Buffer.from(chunk.buffer, chunk.byteOffset, Math.min(chunk.byteLength, bytesMax));
    if (!sockets.has(socket)) sockets.set(socket, count++);
    const stack = quietly(() => stackOf(callsBelow(top), socket)) || [];
    const text = JSON.stringify(stack);
    note({
      socket: sockets.get(socket),
      bytes: bytes.toString('base64'),
      stack: text === lastStack ? undefined : stack,
    });
    lastStack = text;
  }

  const undos = ['write', 'end'].map((name) => {
    const before = Object.getOwnPropertyDescriptor(prototype, name);
    const original = prototype[name];
    function noting(...given) {
      if (!isBusy && !isOver) {
        isBusy = true;
        quietly(() => noteWrite(this, given[0], given[1], noting));
        isBusy = false;
      }
      return original.apply(this, given);
    }
    prototype[name] = noting;
    return () => {
      if (prototype[name] !== noting) return;
      if (before === undefined) delete prototype[name];
      else Object.defineProperty(prototype, name, before);
    };
  });
  const hook = createHook({ init }).enable();
  return () => {
    isOver = true;
    hook.disable();
    for (const undo of undos) undo();
    scripts.close();
  };
}

let round = '';
let end;
const timer = setInterval(look, lookEveryMs).unref();

function look() {
  const wanted = quietly(() => readFileSync(path.join(__dirname, 'round'), 'utf8'));
  if (wanted === round) return;
  round = wanted;
  quietly(end);
  end = /^\d+$/.test(round) ? quietly(() => begin(round)) : undefined;
  if (round === 'over' || round === undefined) clearInterval(timer);
}

look();
