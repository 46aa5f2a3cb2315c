import { request } from 'undici';
import { describe, expect, test } from 'vitest';
import { callTcp, capture, openPlane, serveLedger, toEveryPost } from '../test-support/index.ts';

describe('a refused request', () => {
  test('never reaches the callee, and the proxy resets its caller at once', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, { label: 'refused', does: 'refuse' });
    const port = await plane.edgeTo(callee.port);
    const caller = await callTcp(port);
    caller.socket.write(capture);
    expect(await caller.closed).toBe('reset');
    const [record] = await plane.recorded(1);
    expect(record).toMatchObject({
      outcome: 'dropped',
      faults: ['refused'],
      idempotencyKey: 'k1',
      requestDigest: expect.any(String) as string,
    });
    for (const name of ['forwardedAt', 'status', 'respondedAt']) expect(record).not.toHaveProperty(name);
    await (await request(`http://127.0.0.1:${port}/read`)).body.dump();
    expect(callee.bodies).toEqual(['']);
  });

  test('is refused later if the fault has a delay', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, { label: 'refused', does: 'refuse', afterMs: 30 });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    expect(await caller.closed).toBe('reset');
    const [record] = await plane.recorded(1);
    expect((record?.endedAt ?? 0) - (record?.receivedAt ?? 0)).toBeGreaterThan(28e6);
  });
});
