import { createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { errorRegistry } from '../../../../core/history/index.ts';
import { behaviours, startServer, type TestServer } from '../test-support/index.ts';
import type { Endpoint, Outcome } from '../types.ts';
import { outcomeOf } from './answers.ts';
import { createHttpClient, type HttpCall, type HttpClient } from './http.ts';

let server: TestServer;
let http: HttpClient;
/** An endpoint on which no server listens. */
let unreachable: Endpoint;

beforeAll(async () => {
  server = await startServer();
  const reserved = createServer();
  await new Promise<void>((resolve) => reserved.listen(0, '127.0.0.1', resolve));
  const address = reserved.address();
  unreachable = { node: 'order-9', url: `http://127.0.0.1:${typeof address === 'object' ? address?.port : 0}` };
  await new Promise((resolve) => reserved.close(resolve));
  http = createHttpClient([server.endpoint, unreachable]);
});
afterAll(async () => {
  await http.close();
  await server.close();
});

function accept(body: unknown): unknown {
  if (typeof body === 'object' && body !== null && 'value' in body) return body.value;
  throw new Error('expected { value }');
}

function call(behaviour: string, overrides: Partial<HttpCall> = {}, deadlineMs = 20_000): Promise<Outcome> {
  const base = {
    endpoint: server.endpoint,
    method: 'POST',
    path: `/${behaviour}`,
    body: {},
    pure: false,
    accept,
  } as const;
  return http.call({ ...base, ...overrides }, AbortSignal.timeout(deadlineMs));
}

const write = (behaviour: string, deadlineMs?: number): Promise<Outcome> => call(behaviour, {}, deadlineMs);
const read = (behaviour: string, deadlineMs?: number): Promise<Outcome> =>
  call(behaviour, { method: 'GET', body: undefined, pure: true }, deadlineMs);

/** A write without a response. A deadline could pass before the server has read the request. */
async function giveUpAfterArrival(): Promise<Outcome> {
  const before = server.arrived.length;
  const stop = new AbortController();
  const outcome = http.call(
    { endpoint: server.endpoint, method: 'POST', path: '/never', body: {}, pure: false, accept },
    stop.signal,
  );
  await expect.poll(() => server.arrived.length, { interval: 1 }).toBeGreaterThan(before);
  stop.abort();
  return outcome;
}

/** Each behaviour of the server, with the outcome of an operation with effects. */
const outcomes: readonly (readonly [behaviour: string, type: 'fail' | 'info', code: string])[] = [
  ['other-shape', 'info', 'unexpected-response'],
  ['not-json', 'info', 'unexpected-response'],
  ['empty', 'info', 'unexpected-response'],
  ['redirect', 'info', 'unexpected-response'],
  ['plain-400', 'info', 'unexpected-response'],
  ['plain-404', 'info', 'unexpected-response'],
  ['plain-500', 'info', 'server-error'],
  ['plain-503', 'info', 'server-error'],
  ['overloaded', 'fail', 'overloaded'],
  ['unavailable', 'fail', 'unavailable'],
  ['cas-mismatch', 'fail', 'cas-mismatch'],
  ['indeterminate', 'info', 'indeterminate'],
  ['fenced', 'info', 'fenced'],
  ['in-flight', 'info', 'idempotency-key-in-flight'],
  ['unknown-problem', 'info', 'unexpected-response'],
  ['prototype-problem', 'info', 'unexpected-response'],
  ['problem-in-success', 'info', 'unexpected-response'],
  ['reset', 'info', 'connection-lost'],
  ['close', 'info', 'connection-lost'],
  ['garbage', 'info', 'unexpected-response'],
  ['cut', 'info', 'connection-lost'],
  ['endless', 'info', 'unexpected-response'],
];

describe('an operation with effects', () => {
  test('is ok if the response has the promised body', async () => {
    expect(await write('ok')).toEqual({ type: 'ok', value: 7, node: 'order-1' });
  });

  test.each(outcomes)("has this outcome if the server's behaviour is %s: %s %s", async (behaviour, type, code) => {
    expect(await write(behaviour)).toEqual({ type, error: { code, message: expect.any(String) }, node: 'order-1' });
  });

  test('without a response before its deadline is info timeout', async () => {
    expect(await write('never', 30)).toMatchObject({ type: 'info', error: { code: 'timeout' } });
  });

  test('is fail after its request reached the server only if a definite problem document says so', async () => {
    for (const behaviour of Object.keys(behaviours).filter((name) => name !== 'never')) {
      const outcome = await write(behaviour);
      if (outcome.type !== 'fail') continue;
      expect(
        Object.entries(errorRegistry)
          .filter(([, { definite }]) => definite)
          .map(([code]) => code),
      ).toContain(behaviour);
      expect(outcome.error.message).toBe(`because of ${behaviour}`);
    }
  });

  test('is fail if the client could not connect', async () => {
    const outcome = await call('ok', { endpoint: unreachable });
    expect(outcome).toMatchObject({ type: 'fail', error: { code: 'connection-refused' }, node: 'order-9' });
  });

  test('sends exactly one request, whatever the server does', async () => {
    for (const behaviour of Object.keys(behaviours)) {
      const before = server.arrived.length;
      await (behaviour === 'never' ? giveUpAfterArrival() : write(behaviour));
      expect(server.arrived.slice(before), behaviour).toEqual([`POST /${behaviour}`]);
    }
  });
});

describe('a pure read', () => {
  test.each(outcomes)(
    "is fail if the server's behaviour is %s, because it changed nothing",
    async (behaviour, _, code) => {
      expect(await read(behaviour)).toMatchObject({ type: 'fail', error: { code } });
    },
  );

  test('without a response before its deadline is fail timeout', async () => {
    expect(await read('never', 30)).toMatchObject({ type: 'fail', error: { code: 'timeout' } });
  });

  test('sends exactly one request, too', async () => {
    for (const behaviour of ['reset', 'close', 'cut', 'garbage', 'plain-503']) {
      const before = server.arrived.length;
      await read(behaviour);
      expect(server.arrived.slice(before), behaviour).toEqual([`GET /${behaviour}`]);
    }
  });
});

describe('a problem document', () => {
  test.each(Object.entries(errorRegistry))(
    'of type %s is fail if its error code is definite, else info',
    (code, { definite }) => {
      const text = JSON.stringify({ type: `urn:seamproof:problem:${code}`, title: 'x' });
      const expectation = { endpoint: unreachable, pure: false, accept };
      for (const status of [400, 409, 422, 500, 503]) {
        expect(outcomeOf(expectation, { status, text })).toMatchObject({
          type: definite ? 'fail' : 'info',
          error: { code },
        });
      }
    },
  );
});

test('a request in progress ends when the client closes', async () => {
  const closing = createHttpClient([server.endpoint]);
  const before = server.arrived.length;
  const outcome = closing.call(
    { endpoint: server.endpoint, method: 'POST', path: '/never', pure: false, accept },
    new AbortController().signal,
  );
  await expect.poll(() => server.arrived.length, { interval: 1 }).toBe(before + 1);
  await closing.close();
  expect(await outcome).toMatchObject({ type: 'info', error: { code: 'connection-lost' } });
});
