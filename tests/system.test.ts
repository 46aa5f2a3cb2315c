/** A started system in Vitest: each failure that a test can aim, and what makes a test fail. */
import assert from 'node:assert';
import { once } from 'node:events';
import { connect } from 'node:net';
import { defineJourney, type Journey, type Link, refused, start } from 'seamproof';
import { seamproof } from 'seamproof/vitest';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type target from './journeys/target.ts';
import { checkout, checkoutWith } from './journeys/target.ts';
import { processesOf, temporaryDirectory } from './test-support/whole-run.ts';

const file = new URL('journeys/target.ts', import.meta.url);
// The system writes its last report after all hooks, so its run can't be in a folder that a hook removes.
const test = seamproof<typeof target>(file);
const freshKey = checkoutWith('fresh-key');

describe('a failure at one request', () => {
  test.for(['reset', 'close'] as const)('loses a response by %s, under fake timers', async (how, { system }) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    await system.link('client', 'api').on('POST /checkout').loseResponse({ how });
    const { ok, steps } = await system.perform(checkout);
    expect(ok).toBe(true);
    expect(steps).toEqual([
      { name: 'POST /login', outcome: 'ok', status: 204, attempts: 1 },
      { name: 'POST /checkout', outcome: 'ok', status: 200, attempts: 2 },
    ]);
  });

  test('shows a second charge, with its story', async ({ system }) => {
    await system.link('api', 'pay.example').on('POST /charges').loseResponse();
    await expect(system.perform(freshKey)).rejects.toThrow(/^INVALID: fresh-key: .* charged 2 times.*sent twice/s);
  });

  const unchecked = defineJourney({ name: 'unchecked', run: freshKey.run });
  test.for([
    ['a lost request', 1, (on) => on.loseRequest()],
    ['503', 1, (on) => on.answerWithError()],
    ['504', 2, (on) => on.answerWithError(504)],
    ['a second delivery', 1, (on) => on.deliverTwice()],
    ['a kill before', 1, (on) => on.killBefore('caller')],
    ['a kill after', 2, (on) => on.thenKill('caller')],
    ['a deploy after', 2, (on) => on.thenDeploy('caller')],
    ['a pause', 1, (on) => on.thenPause('caller', { for: '100ms' })],
  ] satisfies [string, number, (on: ReturnType<Link['on']>) => unknown][])(
    'with a fresh key for each attempt, %s leaves %i charges',
    async ([, charges, aim], { system }) => {
      await aim(system.link('api', 'pay.example').on(/charges$/));
      await system.perform(unchecked);
      expect(await system.effects('pay.example', 'POST /charges')).toHaveLength(charges);
    },
  );

  test('hits the occurrences that it is told to', async ({ system }) => {
    await system.link('client', 'api').on('GET /order', { nth: 2, times: 2 }).loseRequest();
    const answered = [];
    for (let call = 0; call < 4; call += 1)
      answered.push(await fetch(`${system.url()}/order`).then(Boolean, () => false));
    expect(answered).toEqual([true, false, false, true]);
  });

  test('fails every attempt while a link is down', async ({ system }) => {
    await system.link('api', 'pay.example').down();
    const { ok, steps } = await system.perform(checkoutWith('', '300ms'));
    expect([ok, steps[1]]).toMatchObject([false, { outcome: 'no answer', status: 503 }]);
  });

  test('holds a request until it is released', async ({ system }) => {
    const held = await system.link('api', 'pay.example').on('POST').hold();
    const performed = system.perform(checkout);
    await held.reached();
    expect(await system.effects('pay.example')).toEqual([]);
    await held.release();
    expect((await performed).ok).toBe(true);
  });

  test('holds a request until its caller has given up', async ({ system }) => {
    await system.link('api', 'pay.example').on('POST').hold({ until: 'caller-gives-up' });
    const body = JSON.stringify({ mistake: 'impatient' });
    await fetch(`${system.url('api')}/checkout`, { method: 'POST', headers: { cookie: 'user=ann' }, body });
    await expect.poll(async () => (await system.effects('pay.example')).length).toBeGreaterThan(1);
  });

  test('waits for work that follows the response', async ({ system }) => {
    await system.link('pay.example', 'api').on('POST /paid', { times: 2 }).loseRequest();
    const { result } = await system.perform(checkout);
    const order = await fetch(`${system.url()}/order`, { headers: { cookie: `user=${result}` } });
    expect(await order.json()).toMatchObject({ isPaid: true });
  });

  test('fails if it hit nothing, and lists what passed', async ({ system }) => {
    await system.link('client', 'api').on('POST /login').loseRequest();
    await expect(system.perform(checkout)).rejects.toThrow(
      'UNKNOWN: lost-request hit nothing at client->api POST /login; what passed that link: POST /login (in withoutFaults); POST /checkout; GET /order',
    );
  });

  test('closes idle connections, and fails if a restart has left none', async ({ system }) => {
    const client = connect(Number(new URL(system.url()).port), '127.0.0.1');
    client.write('GET /order HTTP/1.1\r\nhost: api\r\n\r\n');
    await once(client, 'data');
    await Promise.all([once(client, 'end'), system.link('client', 'api').closeIdle()]);
    await system.restart('api');
    await expect(system.link('api', 'pay.example').closeIdle()).rejects.toThrow(
      'UNKNOWN: close-idle hit nothing at api->pay.example; no connection there was idle',
    );
  });

  test('is refused where it makes no sense', async ({ system }) => {
    // @ts-expect-error: the target has no such role
    await expect(system.link('api', 'db').down()).rejects.toThrow('db is neither a node nor a role');
    await expect(system.link('client', 'api').on('POST').answerWithError()).rejects.toThrow("client's link");
    await expect(system.link('api', 'pay.example').on('POST').thenKill('callee')).rejects.toThrow('is no node');
    await expect(system.restart('api-9')).rejects.toThrow('api-9 is neither a node nor a role');
    expect(() => system.link('api-1', 'api').on('POST', { nth: 0 })).toThrow(/nth: .* for example/);
  });
});

describe('a journey in a test', () => {
  test('has no answer if it is refused after an attempt without one', async ({ system }) => {
    const errors = [refused('sold out'), new Error('reset'), refused('exists')];
    const fail = () => Promise.reject(errors.shift());
    const { steps } = await system.perform({
      name: 'steps',
      async run(t) {
        await t.step('read', fail, { retry: true }).catch(() => undefined);
        await t.step('write', fail, { retry: true });
      },
    });
    expect(steps).toEqual([
      { name: 'read', outcome: 'refused', attempts: 1 },
      { name: 'write', outcome: 'no answer', attempts: 2 },
    ]);
  });

  test('has its check asked again until it holds', async ({ system }) => {
    let asked = 0;
    await system.perform({ ...checkout, check: () => assert.ok(++asked >= 2) });
    expect(asked).toBe(2);
  });

  test('owns the effects without an id while it is alone', async ({ system }) => {
    for (const _ of [1, 2]) expect((await system.perform(checkoutWith('anonymous'))).ok).toBe(true);
  });

  test.for([
    [{ check: () => JSON.parse('{') }, /`check` of checkout came to no result: SyntaxError.*system\.test\.ts/s],
    [{ check: (t) => t.effects('pay.example', 'POST /charge') }, /has no route POST .charge, only POST .charges/],
    [{ run: (t) => t.step('read', () => assert.fail('stale')) }, /an assertion inside the step read failed/],
    [{ run: (t) => t.fetch('/chekout', { method: 'POST' }) }, /got 404 without a fault/],
    [{ check: () => false }, /only assertions count/],
    [{ run: () => new Promise(() => undefined), timeout: '50ms' }, /did not end within 0.05 s/],
    [{ run: (t) => t.fetch('https://elsewhere.example/') }, /can't reach https:..elsewhere.example/],
    [{ check: (t) => t.sql('db', 'select 1') }, /there is no service db/],
  ] satisfies [Partial<Journey>, RegExp][])(
    'is unknown after a mistake of its own: %#',
    async ([parts, message], { system }) => {
      const performed = system.perform<unknown>({ ...checkout, ...parts });
      await expect(performed).rejects.toMatchObject({ verdict: 'unknown', message: expect.stringMatching(message) });
    },
  );
});

describe('start', () => {
  const directory = temporaryDirectory();
  afterAll(() => directory.remove());

  it('asks a check once more at the end, and leaves no process', async () => {
    const system = await start(file, { runsDirectory: directory.path });
    const { result } = await system.perform(checkout);
    await fetch(`${system.url('pay.example')}/charges`, { method: 'POST', body: JSON.stringify({ customer: result }) });
    await expect(system.stop()).rejects.toThrow('INVALID: after the last test, checkout: the customer was charged 2');
    expect(await processesOf(system.runDirectory)).toEqual([]);
  });

  it('refuses what it cannot start', async () => {
    await expect(start('./nowhere.ts')).rejects.toThrow('there is no ./nowhere.ts');
    await expect(start({} as never)).rejects.toThrow('expected the file of the target');
    await expect(start(file, { nemesis: 'kill' } as never)).rejects.toThrow('nemesis would have no effect');
  });
});
