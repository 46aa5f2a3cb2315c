/** Faults of bytes, on connections that speak no HTTP. */
import { expect, test } from 'vitest';
import type { ByteAction } from '../../../../core/contracts/links.ts';
import { callTcp, forEver, openPlane, serveTcp, type TestPlane } from './test-support/index.ts';

/** Connects a caller to a callee that sends back what it hears. */
async function callEcho(plane: TestPlane) {
  const callee = await serveTcp((socket) => {
    socket.pipe(socket);
  });
  const caller = await callTcp(await plane.edgeTo(callee.port));
  caller.socket.write('\0start;');
  await caller.until('start;');
  return caller;
}

test('are delayed in order, and those that follow wait too', async () => {
  const plane = openPlane();
  const caller = await callEcho(plane);
  const waitedMs: number[] = [];
  const delay = (ms: number): ByteAction => ({
    does: 'delay',
    ms,
    until: forEver,
    passed: (afterMs) => waitedMs.push(afterMs),
  });
  const delays = [delay(40), delay(5)];
  const remove = plane.plane.addRule({
    id: 'fault',
    decide: () => undefined,
    decideBytes: (edge, direction) => (edge.to === 'callee' && direction === 'request' ? delays.shift() : undefined),
  });
  for (const text of ['one;', 'two;', 'three;']) {
    caller.socket.write(text);
    await new Promise((resolve) => setImmediate(resolve));
  }
  caller.socket.end();
  await caller.until('three;');
  expect(caller.received().toString()).toBe('\0start;one;two;three;');
  expect(Math.max(...waitedMs)).toBeGreaterThan(38);
  expect(await caller.closed).toBe('end');
  remove();
});

test('go on at once when the fault is healed', async () => {
  const plane = openPlane();
  const caller = await callEcho(plane);
  let heal: () => void = () => undefined;
  const until = new Promise<void>((resolve) => {
    heal = resolve;
  });
  const decided = new Promise<void>((resolve) => {
    plane.plane.addRule({
      id: 'fault',
      decide: () => undefined,
      decideBytes: () => {
        resolve();
        return { does: 'delay', ms: 3_600_000, until, passed: () => undefined };
      },
    });
  });
  caller.socket.write('late;');
  await decided;
  heal();
  await caller.until('late;');
});

test('can be answered with a reset', async () => {
  const plane = openPlane();
  const caller = await callEcho(plane);
  plane.plane.addRule({ id: 'fault', decide: () => undefined, decideBytes: () => ({ does: 'reset' }) });
  caller.socket.write('lost');
  expect(await caller.closed).toBe('reset');
});
