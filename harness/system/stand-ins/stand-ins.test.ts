import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import { issueCertificate } from '../../../proxy/index.ts';
import { type StandIn, type StandInHandler, standIn } from './definition.ts';
import { type StandInsOptions, startStandIns } from './start.ts';
import { claimStrayError } from './stray-errors.ts';

const ignore = (): undefined => undefined;
const withId: StandInHandler = (_request, { id }) => Response.json({ id });

async function open(definition: StandIn, options: Partial<StandInsOptions> = {}) {
  let arrivals = 0;
  const usual = {
    identity: undefined,
    now: () => ++arrivals,
    onCall: ignore,
    onMistake: ignore,
    atEnd: onTestFinished,
  };
  const started = await startStandIns({ 'pay.example': definition }, { ...usual, urlsOf: async () => [], ...options });
  const address = started.addresses.get('pay.example') ?? { host: '', port: 0 };
  const call = async (route: string, body: RequestInit['body'] = null, key?: string): Promise<string> => {
    const [method = '', path] = route.split(' ');
    const headers = key === undefined ? {} : { 'idempotency-key': key };
    const response = await fetch(`http://${address.host}:${address.port}${path}`, { method, body, headers });
    return `${response.status} ${await response.text()}`;
  };
  const effects = (): number => started.calls.filter(({ isEffect }) => isEffect).length;
  return { ...started, address, call, effects, arrivals: () => arrivals };
}

it.each([
  [{ routes: { '/charges': withId } }, 'routes./charges: expected a method and a path'],
  [{ routes: { 'GET /charges/{id}': withId } }, 'expected a method and a path'],
  [{ routes: { 'GET /*/refunds': withId } }, 'expected a method and a path'],
  [{ routes: { 'GET /': { id: 1 } } }, 'expected a function'],
  [{ routes: {} }, 'expected at least one route'],
  [{ idempotency: true, routes: { 'GET /': withId } }, 'idempotency: expected the name of a header'],
  [{ idempotent: 'key', routes: { 'GET /': withId } }, 'idempotent'],
])('a wrong definition is refused with an example: %#', (definition, message) => {
  expect(() => standIn(definition as StandIn)).toThrow(new RegExp(`${message}.*; for example standIn`));
});

it('the most specific route gets the request, and only a write that it answers with 2xx is an effect', async () => {
  const { call, calls } = await open(
    standIn({
      routes: {
        'POST /*': () => new Response('other', { status: 402 }),
        'POST /charges/:charge': async (request, { params }) => new Response(params.charge + (await request.text())),
        'POST /charges/search': ({ url }) => new Response(url),
        'GET /': withId,
      },
    }),
  );
  expect(await call('POST /charges/a%2Fb', '!')).toBe('200 a/b!');
  expect(await call('POST /charges/search?q=1')).toBe('200 http://pay.example/charges/search?q=1');
  expect(await call('POST /charges/1/refunds')).toBe('402 other');
  expect(await call('HEAD /')).toBe('200 ');
  expect(calls.map(({ isEffect }) => isEffect)).toEqual([true, true, false, false]);
});

it('a whole request takes effect although its caller has gone, also under TLS, and half a request never', async () => {
  const { ca, ...identity } = await issueCertificate(['pay.example']);
  const { address, calls, mistakes } = await open(
    { routes: { 'POST /': ({ url }) => new Response(url) } },
    { identity },
  );
  const head = 'POST / HTTP/1.1\r\nhost: pay.example\r\ncontent-length: 2\r\n\r\n';
  await text(connect(address).end(`${head}a`));
  await text(connect(address).end(`${head}ab`));
  await text(connectTls({ ...address, ca, servername: 'pay.example' }).end(`${head}ab`));
  await expect
    .poll(() => calls.map(({ responseBody }) => responseBody))
    .toEqual(['http://pay.example/', 'https://pay.example/']);
  expect(mistakes).toEqual([]);
});

describe('a repeated key', () => {
  const idempotency = 'Idempotency-Key';
  const routes = { 'POST /*': withId };

  it('waits for the first response, and after a 5xx just one of those that wait runs the handler', async () => {
    const gate = new EventTarget();
    const statuses = [503];
    const handler: StandInHandler = async (_request, { id }) => {
      const status = statuses.shift() ?? 201;
      if (status === 503) await once(gate, 'open');
      return new Response(id, { status });
    };
    const { call, arrivals, effects, pendingWork } = await open({ idempotency, routes: { 'POST /': handler } });
    const responses = Promise.all([1, 2, 3, 4].map(() => call('POST /', 'a', 'k')));
    await expect.poll(arrivals).toBe(4);
    expect([effects(), pendingWork()]).toEqual([0, '1 running handler of pay.example']);
    gate.dispatchEvent(new Event('open'));
    const [first, ...others] = (await responses).sort();
    expect(others).toEqual([first, first, expect.stringMatching(/^503/)]);
    expect([effects(), pendingWork()]).toEqual([1, undefined]);
  });

  it('gets 422 with another body, but not with another encoding of it, or at another path', async () => {
    const { call, effects } = await open({ idempotency, routes });
    const form = new FormData();
    form.set('a', '1');
    expect(await call('POST /', '{"a":1,"b":2}', 'k')).toBe(await call('POST /', '{"b":2, "a":1}', 'k'));
    expect(await call('POST /form', form, 'k')).toBe(await call('POST /form', form, 'k'));
    expect(await call('POST /', '{"a":1,"b":3}', 'k')).toMatch(/^422/);
    expect(effects()).toBe(2);
  });

  it('can be found in the body, and a request without one always counts', async () => {
    const { call, calls } = await open({ idempotency: (request) => request.text(), routes });
    for (const body of ['a', 'a', '', '']) await call('POST /', body);
    expect(calls.map(({ isEffect }) => isEffect)).toEqual([true, false, true, true]);
  });

  it('counts again without the option, and the record names its header', async () => {
    const { call, calls } = await open({ routes });
    expect(await call('POST /', 'a', 'k')).not.toBe(await call('POST /', 'a', 'k'));
    expect(calls[1]).toMatchObject({ isEffect: true, ignoredKeyHeader: 'idempotency-key' });
  });
});

describe('a mistake of the user', () => {
  const only = (handler: () => unknown) => ({ routes: { 'POST /': handler as StandInHandler } });

  it.each([
    ['handler of POST /: Unexpected', 500, only(() => JSON.parse(''))],
    ['no answer within 20 ms', 500, only(() => new Promise(ignore))],
    ['no answer within 20 ms', 500, only(() => new Response(new ReadableStream()))],
    ['must return a Response', 500, only(() => ({ id: 1 }))],
    ['Invalid character', 500, only(() => new Response('', { headers: { a: '\u0001' } }))],
    ['failed in `idempotency`', 500, { ...only(ignore), idempotency: () => JSON.parse('') as string }],
    ['has no route for POST /', 404, { routes: { 'GET /': withId } }],
  ])('is named, and is no effect: %s', async (message, status, definition) => {
    const { call, mistakes, effects, pendingWork } = await open(definition, { handlerMs: 20 });
    expect(await call('POST /')).toMatch(new RegExp(`^${status}`));
    expect([mistakes, effects(), pendingWork()]).toEqual([[expect.stringContaining(message)], 0, undefined]);
  });

  it('is an uncaught error in what a handler has started, and in nothing else', async () => {
    const { call, mistakes } = await open(
      only(() => {
        setImmediate(() => claimStrayError(new Error('late')));
        return new Response();
      }),
    );
    await call('POST /');
    await expect.poll(() => mistakes).toEqual([expect.stringMatching(/in a timer .*: late$/)]);
    expect(claimStrayError(new Error('of the harness'))).toBe(false);
  });

  it.each(['EHLO shop\r\n', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'])('is a call that begins with %j', async (bytes) => {
    const { address, mistakes } = await open(only(ignore));
    await text(connect(address).end(bytes));
    expect(mistakes).toEqual([expect.stringContaining('another protocol than HTTP/1')]);
  });
});

it('a webhook is pending work, and is repeated until it gets 2xx; a wrong one is a mistake', async () => {
  const received: unknown[] = [];
  const statuses = [undefined, 302, 204];
  const api = createServer((request, response) => {
    void text(request).then((body) => {
      received.push([request.method, request.headers['content-type'], body, pendingWork()?.slice(0, 9)]);
      const status = statuses.shift();
      if (status === undefined) response.destroy();
      else response.writeHead(status).end();
    });
  });
  onTestFinished(() => void api.close());
  await once(api.listen(0, '127.0.0.1'), 'listening');
  const handler: StandInHandler = (_request, { webhook }) => {
    webhook('api', '/paid', { json: [1] });
    webhook('api', '/paid', { body: {} as string });
    return new Response();
  };
  const urlsOf = async () => [`http://127.0.0.1:${(api.address() as AddressInfo).port}`];
  const { call, pendingWork, mistakes } = await open({ routes: { 'POST /': handler } }, { urlsOf });
  await call('POST /');
  await expect.poll(pendingWork).toBeUndefined();
  expect(received).toEqual([1, 2, 3].map(() => ['POST', 'application/json', '[1]', '1 webhook']));
  expect(mistakes).toEqual([expect.stringContaining('an object belongs in `json`')]);
});

it('a webhook that is sent in turn comes after the one before it, although that has the longer delay', async () => {
  const received: unknown[] = [];
  const api = createServer((request, response) => void response.end(String(received.push(request.url))));
  onTestFinished(() => void api.close());
  await once(api.listen(0, '127.0.0.1'), 'listening');
  const handler: StandInHandler = (_request, { webhook }) => {
    webhook('api', '/created', { delayMs: 200 });
    webhook('api', '/paid', { inTurn: true });
    return new Response();
  };
  const urlsOf = async () => [`http://127.0.0.1:${(api.address() as AddressInfo).port}`];
  const { call, pendingWork } = await open({ routes: { 'POST /': handler } }, { urlsOf });
  await call('POST /');
  await expect.poll(pendingWork).toBeUndefined();
  expect(received).toEqual(['/created', '/paid']);
});

it('a restore forgets the keys and the calls since the save, and keeps the earlier ones', async () => {
  const { call, effects, save, keptCalls } = await open(
    standIn({ idempotency: 'Idempotency-Key', routes: { 'POST /charges': withId } }),
  );
  const first = await call('POST /charges', 'a', 'order-1');
  const restore = save();
  for (const body of ['a', 'a', 'b']) {
    expect(await call('POST /charges', body, 'order-2')).toMatch(/^200/);
    restore();
  }
  expect(keptCalls).toHaveLength(1);
  expect(await call('POST /charges', 'a', 'order-1')).toBe(first);
  expect(effects()).toBe(4);
});
