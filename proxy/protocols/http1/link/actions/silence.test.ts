import { request } from 'undici';
import { describe, expect, test } from 'vitest';
import { callTcp, capture, openPlane, serveLedger, toEveryPost } from '../test-support/index.ts';

describe('silence', () => {
  test('forwards nothing, not even after the caller has given up and the fault is healed', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const healed = Promise.withResolvers<void>();
    toEveryPost(plane, { label: 'silenced', does: 'silence', until: healed.promise });
    const port = await plane.edgeTo(callee.port);
    const caller = await callTcp(port);
    caller.socket.write(capture);
    // Sends another request through the same proxy. If the silenced request were delivered, that would have happened by
    // then.
    await (await request(`http://127.0.0.1:${port}/read`)).body.dump();
    expect(caller.socket.destroyed).toBe(false);
    caller.socket.destroy();
    const [, record] = await plane.recorded(2);
    expect(record).toMatchObject({ outcome: 'caller-closed', faults: ['silenced'] });
    expect(record).not.toHaveProperty('forwardedAt');
    healed.resolve();
    await (await request(`http://127.0.0.1:${port}/read`)).body.dump();
    expect(callee.bodies).toEqual(['', '']);
  });

  test('ends with a reset of the caller when the fault is healed, even if healing fails', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const healed = Promise.withResolvers<void>();
    const decided = Promise.withResolvers<void>();
    plane.plane.addRule({
      id: 'cut',
      decide: () => {
        decided.resolve();
        return { label: 'silenced', does: 'silence', until: healed.promise };
      },
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await decided.promise;
    healed.reject(new Error('the nemesis failed'));
    expect(await caller.closed).toBe('reset');
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'dropped', faults: ['silenced'] }]);
    expect(callee.bodies).toEqual([]);
  });
});
