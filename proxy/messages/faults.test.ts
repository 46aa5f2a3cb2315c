/** What faults do to messages between real sockets. */
import { describe, expect, test } from 'vitest';
import type { ByteAction } from '../../core/contracts/links.ts';
import { callTcp, forEver, openPlane, passTime, serveTcp } from '../protocols/http1/link/test-support/index.ts';
import { openLines, serveLines, to } from './test-support/lines.ts';

describe('a fault', () => {
  test('that loses a response lets the request happen, records the response, and resets the caller', async () => {
    const plane = openLines();
    const callee = await serveLines();
    to(plane, 'commit', { label: 'lost', does: 'lose-response' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('begin a\n');
    await caller.until('begin a');
    caller.socket.write('commit a\nread a\n');
    expect(await caller.closed).toBe('reset');
    expect(caller.received().toString()).toBe('ok 1 begin a\n');
    await callee.hears(3);
    const [begin, commit, read] = await plane.recorded(3);
    expect(begin).toMatchObject({ outcome: 'completed', faults: [] });
    expect(commit).toMatchObject({ outcome: 'dropped', status: 200, faults: ['lost'] });
    expect(commit?.respondedAt).toBeGreaterThan(commit?.forwardedAt ?? Number.POSITIVE_INFINITY);
    expect(read).toMatchObject({ outcome: 'dropped', faults: [] });
  });

  test('that loses a response still records it when the caller has left before', async () => {
    const plane = openLines();
    const answer = Promise.withResolvers<void>();
    const arrived = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) => {
      // Like Redis, it forgets a request whose caller has left.
      socket.on('end', () => socket.destroy());
      socket.on('data', () => {
        arrived.resolve();
        void answer.promise.then(() => socket.write('ok\n'));
      });
    });
    to(plane, 'commit', { label: 'lost', does: 'lose-response' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('commit a\n');
    await arrived.promise;
    caller.socket.destroy();
    await passTime(openPlane());
    answer.resolve();
    const record = (await plane.recorded(1)).find(({ path }) => path === 'a');
    expect(record).toMatchObject({ outcome: 'caller-closed', status: 200, faults: ['lost'] });
  });

  test('that loses responses lets those pass that begin after it was healed', async () => {
    const plane = openLines();
    const callee = await serveLines();
    to(plane, 'commit', { label: 'lost', does: 'lose-response', isHealed: () => true });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('commit a\n');
    await caller.until('commit a');
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'completed', faults: [] }]);
  });

  test('that refuses a request resets the caller, and the callee never hears of it', async () => {
    const plane = openLines();
    const callee = await serveLines();
    to(plane, 'pay', { label: 'refused', does: 'refuse' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('read a\n');
    await caller.until('read a');
    caller.socket.write('pay a\nread b\n');
    expect(await caller.closed).toBe('reset');
    const [, pay, read] = await plane.recorded(3);
    expect(pay).toMatchObject({ outcome: 'dropped', faults: ['refused'] });
    expect(pay).not.toHaveProperty('forwardedAt');
    expect(read).toMatchObject({ path: 'b', outcome: 'dropped', faults: [] });
    expect(callee.heard).toEqual(['read a']);
  });

  test('that silences a request lets the caller wait until it is healed', async () => {
    const plane = openLines();
    const callee = await serveLines();
    const healed = Promise.withResolvers<void>();
    to(plane, 'pay', { label: 'silenced', does: 'silence', until: healed.promise });
    const port = await plane.edgeTo(callee.port);
    const [patient, other] = [await callTcp(port), await callTcp(port)];
    for (const { socket } of [patient, other]) socket.write('pay a\n');
    await passTime(openPlane());
    other.socket.end();
    expect(await other.closed).toBe('reset');
    expect(patient.received()).toHaveLength(0);
    healed.resolve();
    expect(await patient.closed).toBe('reset');
    expect(plane.records.filter(({ path }) => path === 'a').map(({ outcome }) => outcome)).toEqual([
      'caller-closed',
      'dropped',
    ]);
    expect(callee.heard).toEqual([]);
  });

  test('that holds a request keeps what is behind it too, and delivers all of it though the caller has left', async () => {
    const plane = openLines();
    const callee = await serveLines();
    const released = Promise.withResolvers<void>();
    to(plane, 'write', { label: 'held', does: 'hold', until: released.promise });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('read a\nwrite a\nread b\n');
    await caller.until('read a');
    caller.socket.destroy();
    await passTime(openPlane());
    expect(callee.heard).toEqual(['read a']);
    released.resolve();
    await callee.hears(3);
    expect(callee.heard).toEqual(['read a', 'write a', 'read b']);
    const write = (await plane.recorded(3)).find(({ method }) => method === 'write');
    expect(write).toMatchObject({ outcome: 'caller-closed', status: 200, faults: ['held'] });
  });

  test('that delays a request and its response keeps the order of all of them', async () => {
    const plane = openLines();
    const callee = await serveLines();
    const delays = [40, 5];
    plane.plane.addRule({
      id: 'fault',
      decide: () => {
        const ms = delays.shift();
        return ms === undefined
          ? undefined
          : { label: 'delayed', does: 'delay', requestMs: ms, responseMs: ms, until: forEver };
      },
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('one a\ntwo a\nthree a\n');
    await caller.until('three a');
    expect(caller.received().toString()).toBe('ok 1 one a\nok 2 two a\nok 3 three a\n');
    const [one] = await plane.recorded(3);
    expect(Number(one?.endedAt) - Number(one?.receivedAt)).toBeGreaterThan(78e6);
  });

  test('that slows a link is asked for each part, both ways', async () => {
    const plane = openLines();
    const callee = await serveLines(() => 'ok\n');
    const transfers: [string, number][] = [];
    to(plane, 'pay', {
      label: 'slow',
      does: 'slow',
      transferMs: (way, bytes) => transfers.push([way, bytes]),
      until: forEver,
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('pay a\n');
    await caller.until('ok');
    expect(transfers).toEqual([
      ['request', 6],
      ['response', 3],
    ]);
  });

  test('of bytes hits those that belong to no request', async () => {
    const plane = openLines();
    const callee = await serveLines();
    const hit: [string, number][] = [];
    const action: ByteAction = { does: 'delay', ms: 1, until: forEver, passed: () => undefined };
    plane.plane.addRule({
      id: 'fault',
      decide: () => undefined,
      decideBytes: (_, direction, bytes) => {
        hit.push([direction, bytes]);
        return action;
      },
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('#hello\npay a\n');
    await caller.until('pay a');
    expect(hit).toEqual([['request', 7]]);
  });
});
