/** Every action on a request, with both engines: that of HTTP/1, and that of protocols with messages. */
import type { Socket } from 'node:net';
import { describe, expect, it } from 'vitest';
import type { Choice, FaultAction, Loss } from '../core/contracts/links.ts';
import { lines } from './messages/test-support/lines.ts';
import { http1 } from './protocols/http1/index.ts';
import { callTcp, forEver, openPlane, passTime, serveTcp } from './protocols/http1/link/test-support/index.ts';
import { tcp } from './protocols/tcp/index.ts';

const label = 'fault';
const engines = [
  {
    protocol: http1,
    request: 'POST /orders/17/cancel?why=a HTTP/1.1\r\nhost: a.example\r\ncontent-length: 0\r\n\r\n',
    response: 'HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\ndone',
    record: { name: 'POST /orders/:id/cancel', ids: ['17'], effect: 'applied', path: '/orders/17/cancel?why=a' },
  },
  { protocol: lines, request: 'cancel 17\n', response: 'ok done\n', record: { name: 'cancel', effect: 'none' } },
];

describe.each(engines)('with the engine of $protocol.name', ({ protocol, request, response, record }) => {
  async function call(action?: FaultAction) {
    const plane = openPlane({ protocol });
    const heard: string[] = [];
    const callee = await serveTcp((socket: Socket) =>
      socket.on('data', (bytes) => {
        heard.push(bytes.toString());
        socket.write(response);
      }),
    );
    const decided = Promise.withResolvers<void>();
    plane.plane.addRule({
      id: label,
      decide: () => {
        decided.resolve();
        return action;
      },
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(request);
    await decided.promise;
    const only = async () => (await plane.recorded(1))[0];
    return { caller, heard, only, got: () => caller.received().toString() };
  }
  const aWhile = (): Promise<void> => passTime(openPlane());

  it('a request without a fault has its name, its purpose and its effect', async () => {
    const { only } = await call();
    expect(await only()).toMatchObject({ protocol: protocol.name, connection: 1, purpose: 'work', ...record });
  });

  it.each([
    ['reset', 'reset'],
    ['close', 'end'],
  ] as const)('a lost request ends the connection by %s, and never arrives', async (how, seen) => {
    const { caller, heard, only } = await call({ label, does: 'refuse', how });
    expect(await caller.closed).toBe(seen);
    expect(await only()).toMatchObject({ outcome: 'dropped', effect: 'none', faults: [label] });
    expect(heard).toEqual([]);
  });

  it('a request in silence never arrives, and its caller is reset at the end', async () => {
    const end = Promise.withResolvers<void>();
    const { caller, heard } = await call({ label, does: 'silence', until: end.promise });
    await aWhile();
    expect(caller.socket.readableEnded || caller.socket.destroyed).toBe(false);
    end.resolve();
    expect([await caller.closed, heard]).toEqual(['reset', []]);
  });

  it.each<[string, (until: Promise<void>) => FaultAction, number]>([
    ['held', (until) => ({ label, does: 'hold', until }), 0],
    ['delayed on its way', (until) => ({ label, does: 'delay', requestMs: 60_000, responseMs: 0, until }), 0],
    ['delayed on its way back', (until) => ({ label, does: 'delay', requestMs: 0, responseMs: 60_000, until }), 1],
    ['slowed', (until) => ({ label, does: 'slow', transferMs: () => 60_000, until }), 0],
    [
      'stopped after its effect',
      (until) => ({ label, does: 'lose-response', choose: () => until.then(() => 'pass') }),
      1,
    ],
  ])('a request that is %s goes on when the fault ends', async (_, actionUntil, arrived) => {
    const end = Promise.withResolvers<void>();
    const { caller, heard, got, only } = await call(actionUntil(end.promise));
    await expect.poll(() => heard.length).toBe(arrived);
    await aWhile();
    expect([heard.length, got()]).toEqual([arrived, '']);
    end.resolve();
    await caller.until('done');
    expect(await only()).toMatchObject({ outcome: 'completed', faults: [label] });
  });

  describe.each<[string, (loss: Loss) => FaultAction]>([
    ['in advance', (loss) => ({ label, does: 'lose-response', loss })],
    ['once it is there', (loss) => ({ label, does: 'lose-response', choose: () => loss })],
    ['after a while', (loss) => ({ label, does: 'lose-response', choose: () => aWhile().then((): Choice => loss) })],
  ])('a response whose loss is chosen %s', (_, losing) => {
    it.each([
      ['reset', 'reset'],
      ['close', 'end'],
    ] as const)('is lost by %s', async (how, seen) => {
      const { caller, got, only } = await call(losing({ how }));
      expect([await caller.closed, got()]).toEqual([seen, '']);
      expect(await only()).toMatchObject({ outcome: 'dropped', status: 200, faults: [label] });
    });

    it('is lost in silence, which ends with a reset', async () => {
      const end = Promise.withResolvers<void>();
      const { caller, got, only } = await call(losing({ how: 'silence', until: end.promise }));
      expect(await only()).toMatchObject({ outcome: 'dropped', status: 200 });
      await aWhile();
      expect(caller.socket.readableEnded || caller.socket.destroyed).toBe(false);
      end.resolve();
      expect([await caller.closed, got()]).toEqual(['reset', '']);
    });

    it('is lost in a silence that ends when the caller hangs up', async () => {
      const { caller, got, only } = await call(losing({ how: 'silence', until: forEver }));
      await only();
      caller.socket.end();
      await caller.closed;
      expect(got()).toBe('');
    });
  });

  it('a response that the fault does not choose passes untouched, and so does the next', async () => {
    const seen: unknown[] = [];
    const { caller, got, only } = await call({ label, does: 'lose-response', choose: (one) => void seen.push(one) });
    await caller.until('done');
    expect(await only()).toMatchObject({ outcome: 'completed', faults: [] });
    expect(seen).toEqual([{ status: 200, effect: record.effect }]);
    caller.socket.write(request);
    await expect.poll(got).toBe(response + response);
  });
});

it('HTTP/1 can put the error of a gateway in the place of a response', async () => {
  const [{ request, response } = { request: '', response: '' }] = engines;
  const plane = openPlane();
  const callee = await serveTcp((socket) => socket.on('data', () => socket.write(response)));
  const loss = { how: 'answer', response: { status: 504, headers: {}, body: '' } } as const;
  plane.plane.addRule({ id: label, decide: () => ({ label, does: 'lose-response', choose: () => loss }) });
  const caller = await callTcp(await plane.edgeTo(callee.port));
  caller.socket.write(request);
  await caller.closed;
  expect(caller.received().toString()).toMatch(/^HTTP\/1.1 504.*\r\nconnection: close\r\n/s);
  expect(await plane.recorded(1)).toMatchObject([{ outcome: 'dropped', effect: 'applied' }]);
});

describe.each([tcp, lines])('on bytes that $name does not understand', (protocol) => {
  it.each([
    ['reset', 'reset'],
    ['close', 'end'],
    ['silence', 'reset'],
  ] as const)('the second turn is lost by %s, and the callee can finish its response', async (how, seen) => {
    const plane = openPlane({ protocol });
    const finished = Promise.withResolvers<unknown>();
    let turns = 0;
    const callee = await serveTcp((socket) =>
      socket.on('data', (bytes) =>
        bytes.includes('two') ? socket.write(Buffer.alloc(8_000_000), finished.resolve) : socket.write('first\n'),
      ),
    );
    const until = finished.promise.then(() => undefined);
    plane.plane.addRule({
      id: label,
      decide: () => undefined,
      decideTurn: () => (++turns === 2 ? { how, until } : undefined),
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('?\0one\r\n\r\n');
    await caller.until('first');
    caller.socket.write('?\0two\r\n\r\n');
    expect(await finished.promise).toBeFalsy();
    expect([await caller.closed, caller.received().toString()]).toEqual([seen, 'first\n']);
  });
});
