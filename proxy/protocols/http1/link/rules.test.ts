import { request } from 'undici';
import { describe, expect, test } from 'vitest';
import type { RequestView } from '../../../../core/contracts/links.ts';
import { delay, openPlane, serveLedger } from './test-support/index.ts';

describe('rules', () => {
  test('are asked in the order in which they were added, and the first that returns an action decides', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const asked: string[] = [];
    const rule = (id: string, label?: string): (() => void) =>
      plane.plane.addRule({
        id,
        decide: () => {
          asked.push(id);
          return label === undefined ? undefined : { label, ...delay({}) };
        },
      });
    rule('silent');
    const removeFirst = rule('first', 'one');
    rule('second', 'two');
    const url = `http://127.0.0.1:${await plane.edgeTo(callee.port)}`;
    await request(url);
    removeFirst();
    removeFirst();
    await request(url);
    expect((await plane.recorded(2)).map(({ faults }) => faults)).toEqual([['one'], ['two']]);
    expect(asked).toEqual(['silent', 'first', 'silent', 'second']);
  });

  test('are asked again about a deferred request, which is not in flight meanwhile', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const [arrived, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const remove = plane.plane.addRule({
      id: 'gate',
      decide: () => {
        arrived.resolve();
        return { label: 'deferred', does: 'hold', isDeferred: true, until: released.promise };
      },
    });
    plane.plane.addRule({ id: 'later', decide: () => ({ label: 'later', ...delay({}) }) });
    const body = 'x'.repeat(300_000);
    const answered = request(`http://127.0.0.1:${await plane.edgeTo(callee.port)}`, { method: 'POST', body });
    await arrived.promise;
    expect(plane.plane.inFlight()).toEqual([]);
    remove();
    released.resolve();
    await (await answered).body.text();
    expect(await plane.recorded(1)).toMatchObject([{ faults: ['later'], outcome: 'completed' }]);
  });

  test('see what a request means to the target, and ignore headers without a valid number', async () => {
    const plane = openPlane({
      headerNames: { attempt: 'X-Try' },
      classify: (method, path) => ({ kind: `${method.toLowerCase()}-change`, key: path.slice('/registers/'.length) }),
    });
    const callee = await serveLedger();
    const views: RequestView[] = [];
    plane.plane.addRule({ id: 'look', decide: (view) => void views.push(view) });
    const url = `http://127.0.0.1:${await plane.edgeTo(callee.port)}/registers/order%2F1`;
    const headers = {
      'Idempotency-Key': 'o1:capture:1',
      'X-Fencing-Token': '12',
      'X-Fencing-Scope': 'orders',
      'x-try': '2',
      'X-Attempt': '9',
      'X-Retry-Round': '3',
    };
    await request(url, { method: 'POST', headers });
    await request(url, { method: 'POST', headers: { 'X-Fencing-Token': '12abc', 'x-try': '-1' } });
    await request(url, { method: 'POST', headers: { 'X-Fencing-Token': '9007199254740993', 'x-try': '' } });
    const meaning = {
      kind: 'post-change',
      key: 'order%2F1',
      idempotencyKey: 'o1:capture:1',
      fencingToken: 12,
      fenceScope: 'orders',
      attempt: 2,
      round: 3,
    };
    const [full, garbled, huge] = await plane.recorded(3);
    expect(full).toMatchObject({ edge: 'caller->callee', from: 'caller', to: 'callee', ...meaning });
    expect(views[0]).toMatchObject({ edge: { from: 'caller', to: 'callee' }, ...meaning });
    for (const record of [garbled, huge]) {
      for (const name of ['idempotencyKey', 'fencingToken', 'fenceScope', 'attempt', 'round'])
        expect(record).not.toHaveProperty(name);
    }
  });
});
