/**
 * A store with the usual HTTP interface of every workload. It keeps each promise, or breaks each:
 * `node promises.mjs <host> <port> kept|broken`. What it breaks shows within a few seconds.
 */
import { createServer } from 'node:http';

const [host, port, promises] = process.argv.slice(2);
const broken = promises === 'broken';
const objects = new Map();
const of = (key, initial) => {
  if (!objects.has(key)) objects.set(key, initial());
  return objects.get(key);
};
const accounts = Object.fromEntries(Array.from({ length: 8 }, (_, id) => [id, 100]));
/** Money that has left one account and has not reached the other. */
const underWay = [];
let calls = 0;
let ids = 0;
/** One call in so many breaks its promise. */
const fails = (oneIn) => broken && ++calls % oneIn === 0;
const refusal = { status: 409 };

const routes = {
  'POST /transfers': (_key, { from, to, amount }) => {
    if (accounts[from] < amount) return refusal;
    accounts[from] -= amount;
    if (fails(5)) underWay.push({ to, amount });
    else accounts[to] += amount;
    return {};
  },
  'GET /accounts': () => {
    const seen = { ...accounts };
    // It arrives only after a read has missed it, so no read has to hit a short moment.
    for (const { to, amount } of underWay.splice(0)) accounts[to] += amount;
    return { accounts: seen };
  },
  'POST /sets': (key, { value }) => {
    if (!fails(15)) of(key, () => new Set()).add(value);
    return {};
  },
  'GET /sets': (key) => ({ values: [...of(key, () => new Set())] }),
  'POST /counters': (key, { value }) => {
    if (!fails(10)) of(key, () => ({ sum: 0 })).sum += value;
    return {};
  },
  'GET /counters': (key) => ({ value: of(key, () => ({ sum: 0 })).sum }),
  'POST /queues': (key, { value }) => {
    of(key, () => []).push(value);
    return {};
  },
  'POST /queues/take': (key) => {
    const values = of(key, () => []);
    return { value: (fails(15) ? values[0] : values.shift()) ?? null };
  },
  'POST /logs': (key, { value }) => {
    const entries = of(key, () => []);
    entries.push(fails(15) ? undefined : value);
    return { offset: entries.length - 1 };
  },
  'GET /logs': (key, _body, from) => ({
    entries: of(key, () => [])
      .map((value, offset) => [offset, value])
      .filter(([offset, value]) => offset >= from && value !== undefined)
      .slice(0, 50),
  }),
  'POST /locks/acquire': (key) => {
    const lock = of(key, () => ({ held: false, token: 0 }));
    if (lock.held && !broken) return refusal;
    lock.held = true;
    lock.token += 1;
    return { token: broken ? null : lock.token };
  },
  'POST /locks/use': (key, { token }) => (broken || token === of(key, () => ({})).token ? {} : refusal),
  'POST /locks/release': (key) => {
    of(key, () => ({})).held = false;
    return {};
  },
  'POST /ids': () => ({ id: broken ? Math.floor(++ids * 0.95) : ++ids }),
  'GET /registers': (key) => {
    const register = of(key, () => ({ value: null, old: null }));
    return { value: broken ? register.old : register.value };
  },
  'PUT /registers': (key, { value }) => {
    const register = of(key, () => ({ value: null, old: null }));
    register.old = register.value;
    register.value = value;
    return { value };
  },
  'POST /registers/cas': (key, { expected, value }) => {
    const register = of(key, () => ({ value: null, old: null }));
    if (register.value !== expected) return { ...refusal, type: 'urn:seamproof:problem:cas-mismatch' };
    register.old = register.value;
    register.value = value;
    return { value };
  },
};

createServer(async (request, response) => {
  let text = '';
  for await (const chunk of request) text += chunk;
  const { pathname, searchParams } = new URL(request.url ?? '/', 'http://store');
  const [, collection, key = '', action] = pathname.split('/');
  const route = routes[`${request.method} /${collection}${action === undefined ? '' : `/${action}`}`];
  if (route === undefined) {
    response.writeHead(404).end();
    return;
  }
  const { status = 200, ...body } = route(
    `${collection}/${key}`,
    text === '' ? {} : JSON.parse(text),
    Number(searchParams.get('from')),
  );
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(Number(port), host);
