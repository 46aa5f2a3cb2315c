import { expect, test } from 'vitest';
import type { FaultAction } from '../../../../../core/contracts/links.ts';
import { callTcp, delay, forEver, openPlane, serveLedger } from '../test-support/index.ts';

const answered: FaultAction = { label: 'fault', does: 'answer', response: { status: 503, headers: {}, body: '' } };

/** A caller that sends its body only once it has been asked to. */
test.each<[string, FaultAction, string | undefined]>([
  ['delayed', { label: 'fault', ...delay({ requestMs: 5, responseMs: 5 }) }, 'entry 1'],
  ['slowed', { label: 'fault', does: 'slow', transferMs: () => 5, until: forEver }, 'entry 1'],
  [
    'held for a while',
    { label: 'fault', does: 'hold', until: new Promise((resolve) => setTimeout(resolve, 20)) },
    'entry 1',
  ],
  ['delivered twice', { label: 'fault', does: 'repeat', when: 'afterwards' }, 'entry 1'],
  ['answered by a fault', answered, '503'],
  ['left without its response', { label: 'fault', does: 'lose-response' }, undefined],
])('a request with `Expect: 100-continue` can be %s', async (_, action, response) => {
  const plane = openPlane();
  const callee = await serveLedger();
  plane.plane.addRule({ id: 'fault', decide: () => action });
  const caller = await callTcp(await plane.edgeTo(callee.port));
  caller.socket.write('POST /capture HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 5\r\n\r\n');
  await caller.until('100 Continue');
  caller.socket.write('money');
  if (response === undefined) expect(await caller.closed).toBe('reset');
  else await caller.until(response);
  await plane.recorded(1);
  expect(callee.bodies[0]).toBe(action === answered ? undefined : 'money');
});
