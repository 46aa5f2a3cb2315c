/** What the engine does with messages between real sockets. */
import { describe, expect, test } from 'vitest';
import { callTcp, openPlane, serveTcp } from '../protocols/http1/link/test-support/index.ts';
import { lines, openLines, serveLines } from './test-support/lines.ts';

describe('messages', () => {
  test('pass unaltered, however they are cut into pieces, and each request is recorded', async () => {
    const plane = openLines();
    const callee = await serveLines((line, count) => (line === 'fail x' ? 'no E17\n' : `*note\nok ${count}\n`));
    const caller = await callTcp(await plane.edgeTo(callee.port));
    for (const piece of ['#hello\npay o', 'rder-1\nfail x\nre', 'ad']) {
      caller.socket.write(piece);
      await new Promise((resolve) => setImmediate(resolve));
    }
    caller.socket.write(' order-1\n');
    await caller.until('ok 4\n');
    expect(callee.heard).toEqual(['#hello', 'pay order-1', 'fail x', 'read order-1']);
    expect(caller.received().toString()).toBe('*note\nok 2\nno E17\n*note\nok 4\n');
    const [pay, fail] = await plane.recorded(3);
    expect(pay).toMatchObject({
      id: 0,
      edge: 'caller->callee',
      method: 'pay',
      kind: 'pay',
      path: 'order-1',
      status: 200,
      outcome: 'completed',
    });
    expect(pay).toMatchObject({ requestBytes: 12, responseBytes: 5, faults: [] });
    expect(fail).toMatchObject({ status: 500, problem: 'E17', outcome: 'completed' });
    const times = [pay?.receivedAt, pay?.forwardedAt, pay?.respondedAt, pay?.endedAt];
    expect(times).toEqual(times.toSorted((one, other) => Number(one) - Number(other)));
  });

  test('get the kind and the key that the target gives them', async () => {
    const plane = openPlane({
      protocol: lines,
      classify: (method, path) => (method === 'pay' ? { kind: 'effect', key: path } : {}),
    });
    const callee = await serveLines();
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('pay a\nread b\n');
    const [pay, read] = await plane.recorded(2);
    expect(pay).toMatchObject({ kind: 'effect', key: 'a' });
    expect(read).toMatchObject({ kind: 'read' });
  });

  test('that the protocol does not understand pass as bytes, and so does all that follows', async () => {
    const plane = openLines();
    const callee = await serveLines();
    const caller = await callTcp(await plane.edgeTo(callee.port));
    const understood: unknown[] = [];
    plane.plane.addRule({
      id: 'aimed',
      does: 'hold',
      decide: () => undefined,
      passedOver: (edge, spoken) => understood.push([edge.to, spoken]),
    });
    caller.socket.write('#hello\npay a\n');
    await caller.until('pay a');
    expect(understood).toEqual([]);
    caller.socket.write('pay b\n?what\npay c\n');
    await caller.until('pay c');
    expect(callee.heard).toEqual(['#hello', 'pay a', 'pay b', '?what', 'pay c']);
    expect(understood[0]).toEqual(['callee', 'something other than lines']);
    caller.socket.end('half a line');
    expect(await caller.closed).toBe('end');
    expect(plane.records.filter(({ outcome }) => outcome === 'completed').map(({ path }) => path)).toContain('a');
    expect(plane.records.map(({ path }) => path)).not.toContain('c');
  });

  test('are passed on in full when a side ends in the middle of one', async () => {
    const plane = openLines();
    const heard: string[] = [];
    const callee = await serveTcp((socket) => {
      socket.on('data', (bytes: Buffer) => heard.push(bytes.toString()));
      socket.on('end', () => socket.end('ok unfin'));
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.end('pay a\nunfin');
    expect(await caller.closed).toBe('end');
    expect(heard.join('')).toBe('pay a\nunfin');
    expect(caller.received().toString()).toBe('ok unfin');
  });

  test('of many megabytes flow both ways', async () => {
    const plane = openLines();
    const callee = await serveTcp((socket) => socket.pipe(socket));
    const caller = await callTcp(await plane.edgeTo(callee.port));
    const line = `put ${'x'.repeat(99_995)}\n`;
    for (let count = 0; count < 200; count += 1) caller.socket.write(line);
    const records = await plane.recorded(200);
    expect(
      records.every(({ requestBytes, responseBytes }) => requestBytes === 100_000 && responseBytes === 100_000),
    ).toBe(true);
    caller.socket.end();
    await caller.closed;
    expect(caller.received().length).toBe(20_000_000);
  });
});
